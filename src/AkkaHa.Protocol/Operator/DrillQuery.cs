using System.Collections.Immutable;
using AkkaHa.Core.State;

namespace AkkaHa.Protocol.Operator;

/// <summary>Asks the CRM for the drills that the state log remembers.</summary>
public sealed record DrillQuery : IOperatorQuery<DrillReply>
{
    /// <summary>The question has no values.</summary>
    public static DrillQuery Instance { get; } = new();
}

/// <summary>The drills, oldest first; only the last one can be open.</summary>
/// <param name="Drills">The drills.</param>
/// <param name="Schedules">Those that are done again and again.</param>
public sealed record DrillReply(ImmutableList<Drill> Drills, ImmutableList<DrillSchedule> Schedules);
