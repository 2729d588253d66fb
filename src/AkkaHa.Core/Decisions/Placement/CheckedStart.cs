using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>The result of the start check for one guest.</summary>
internal sealed class CheckedStart
{
    public CheckedStart(ResourceRecord guest, IReadOnlyCollection<StartBlocker> found)
    {
        Guest = guest;
        Blockers = [.. found.Where(blocker => !blocker.IsExpired).OrderBy(b => b.IsProbeDue || b.IsQueued)];
    }

    public ResourceRecord Guest { get; }

    /// <summary>Why it is not started, routine waits last. Empty if it may start.</summary>
    public ImmutableArray<StartBlocker> Blockers { get; }

    /// <summary>
    /// The blockers that need a probe, including expired ones. Empty until this guest is due to start.
    /// </summary>
    public ImmutableArray<StartBlocker> Probes { get; init; } = [];

    /// <summary>What the CRM proposes for it now.</summary>
    public LogCommand? Command { get; init; }

    /// <summary>The expendable guests that stop for it, and for no earlier guest.</summary>
    public ImmutableArray<ResourceId> Displaced { get; init; } = [];

    public IEnumerable<LogCommand> Commands =>
        Command is { } own ? [own] : Displaced.Select(id => new OrderStop(id) { YieldsTo = Guest.Id });

    /// <summary>Why each node was chosen or rejected. Set in a full check, for guests that need a node.</summary>
    public PlacementDecision? Placement { get; init; }
}
