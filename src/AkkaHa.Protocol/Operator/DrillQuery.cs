using System.Collections.Immutable;
using System.ComponentModel;
using AkkaHa.Core.State;

namespace AkkaHa.Protocol.Operator;

/// <summary>Asks the CRM for the drills stored in the state log.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DrillQuery : IOperatorQuery<DrillReply>
{
    /// <summary>The shared instance.</summary>
    public static DrillQuery Instance { get; } = new();
}

/// <summary>The drills, oldest first, and the drill schedules. Only the last drill can be open.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DrillReply(ImmutableList<Drill> Drills, ImmutableList<DrillSchedule> Schedules);
