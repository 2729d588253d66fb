using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Core.State.Drills;

namespace AkkaHa.Protocol.Operator;

internal sealed record RehearsalQuery : IOperatorQuery<RehearsalReply>;

/// <summary>The stored runs, oldest first, and the schedules.</summary>
internal sealed record RehearsalReply(ImmutableList<RehearsalRun> Runs, ImmutableList<RehearsalSchedule> Schedules);

/// <summary>Asks for the predicted recovery time of one guest, or of all.</summary>
internal sealed record RecoveryQuery(ResourceId? Guest = null) : IOperatorQuery<RecoveryReply>;

internal sealed record RecoveryReply(ImmutableList<RecoveryEstimate> Guests);

/// <summary>Asks the node that ran a copy for its screenshot. A console can show secrets, so only admins may.</summary>
internal sealed record ScreenshotRequest(RehearsalId Id, NodeName Node) : IOperatorRequest<ScreenshotReply>;

internal sealed record ScreenshotReply(byte[] Png);
