using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Placement;

namespace AkkaHa.Protocol.Operator;

/// <summary>Asks where each guest would fail over to.</summary>
internal sealed record ProtectionQuery : IOperatorQuery<ProtectionReply>;

/// <summary>A forecast for each running guest.</summary>
internal sealed record ProtectionReply(ImmutableList<FailoverTarget> Guests);

/// <summary>Asks a node for the checklists of <c>akkaha doctor</c>.</summary>
internal sealed record ChecklistQuery : IOperatorQuery<ChecklistReply>;

/// <summary>What high availability requires, and what production clusters should have too.</summary>
internal sealed record ChecklistReply(ImmutableList<ReadinessPoint> Minimum, ImmutableList<ReadinessPoint> Production);

/// <summary>An item of a checklist.</summary>
/// <param name="Name">What a cluster should have.</param>
/// <param name="Problem">Why this one does not; null if it does.</param>
/// <param name="Remedy">What to run or configure.</param>
internal sealed record ReadinessPoint(string Name, string? Problem, string Remedy);
