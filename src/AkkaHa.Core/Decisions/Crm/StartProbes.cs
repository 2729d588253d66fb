using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Decisions.Starts;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>The probes that the blockers of the next starts ask for.</summary>
/// <param name="Searches">The guests that members have to search for.</param>
/// <param name="Power">The hosts whose power has to be read.</param>
/// <param name="Addresses">The hosts whose address has to be probed.</param>
internal sealed record StartProbes(
    ImmutableList<ResourceRecord> Searches, ImmutableList<NodeRecord> Power, ImmutableList<NodeName> Addresses)
{
    public static StartProbes Due(ClusterState committed, Observations seen, PlacementSettings settings)
    {
        if (!committed.IsArmed)
            return new([], [], []);
        var due = Plan.Check(committed, seen, settings, isFull: false)
            .SelectMany(verdict => verdict.Probes)
            .Concat(TimedOut(committed, seen))
            .ToLookup(blocker => blocker.Probe);
        return new(
            [.. due[BlockerProbe.Search].Select(b => b.Guest).Distinct().Select(id => committed.Resources[id])],
            [.. due[BlockerProbe.Power].Select(b => b.Host!.Value).Distinct().Select(host => committed.Nodes[host])],
            [.. due[BlockerProbe.Address].Select(b => b.Host!.Value).Distinct()]);
    }

    // A guest was started without a member's answer. That member is asked until it answers: it may run a second copy.
    private static IEnumerable<StartBlocker> TimedOut(ClusterState state, Observations seen)
    {
        var started = seen.SoughtSince
            .Where(sought => seen.Now - sought.Value >= StartCheck.AnswerTimeout)
            .Select(sought => state.Resources.GetValueOrDefault(sought.Key))
            .OfType<ResourceRecord>()
            .Where(guest => guest.Actual is ActualState.Starting or ActualState.Started)
            .ToList();
        if (started.Count == 0)
            return [];
        var check = new StartCheck(state, seen);
        return started.SelectMany(check.BeforeStart).Where(blocker => blocker.Kind == BlockerKind.AnswerPending);
    }
}
