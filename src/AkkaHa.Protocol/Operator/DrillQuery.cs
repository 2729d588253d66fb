using System.Collections.Immutable;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Outages;

namespace AkkaHa.Protocol.Operator;

/// <summary>Asks the CRM for the drills stored in the state log.</summary>
internal sealed record DrillQuery : IOperatorQuery<DrillReply>
{
    /// <summary>The shared instance.</summary>
    public static DrillQuery Instance { get; } = new();
}

/// <summary>The drills, oldest first, and the drill schedules. Only the last drill can be open.</summary>
internal sealed record DrillReply(ImmutableList<Drill> Drills, ImmutableList<DrillSchedule> Schedules)
{
    /// <summary>The outages that the drills have caused.</summary>
    public ImmutableList<Outage> Outages { get; init; } = [];
}
