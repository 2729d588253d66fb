using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Maintenance;

namespace AkkaHa.Protocol.Operator;

/// <summary>Asks for the progress of a cluster shutdown, or for the timetable that a request would get.</summary>
internal sealed record ShutdownQuery(BeginShutdown? DryRun = null) : IOperatorQuery<ShutdownStatus>;

/// <summary>The CRM also sends this to the nodes. The plan is null unless the cluster is shutting down.</summary>
internal sealed record ShutdownStatus(
    Epoch Epoch, BeginShutdown? Plan, TimeSpan Elapsed = default, int FinishedStages = 0);

internal sealed record OptionsQuery : IOperatorQuery<OptionsReply>;

/// <summary>The options, and the running guests that automatic protection has not added.</summary>
internal sealed record OptionsReply(ClusterOptions Options, ImmutableList<SkippedGuest> Skipped);
