using System.Collections.Immutable;
using AkkaHa.Core.Model.Protection;

namespace AkkaHa.Protocol.Operator;

/// <summary>Asks whether and where each guest would fail over.</summary>
internal sealed record ProtectionQuery : IOperatorQuery<ProtectionReply>;

/// <summary>A verdict for each guest that runs, or should.</summary>
internal sealed record ProtectionReply(ImmutableList<GuestVerdict> Guests);

/// <summary>Asks a node for the checklists of <c>akkaha doctor</c>.</summary>
internal sealed record ChecklistQuery : IOperatorQuery<ChecklistReply>;

/// <summary>What high availability requires, and what production clusters should have too.</summary>
internal sealed record ChecklistReply(ImmutableList<ReadinessPoint> Minimum, ImmutableList<ReadinessPoint> Production);

/// <summary>An item of a checklist.</summary>
/// <param name="Name">What a cluster should have.</param>
/// <param name="Problem">Why this one does not; null if it does.</param>
/// <param name="Remedy">What to run or configure.</param>
internal sealed record ReadinessPoint(string Name, string? Problem, string Remedy);
