using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Membership;

/// <summary>Finds the zones whose loss would cost the quorum.</summary>
internal static class ZoneVotes
{
    /// <summary>A finding with its remedy for each zone that holds half of the votes or more.</summary>
    public static IEnumerable<(ZoneName Zone, string Text)> Advice(
        ZoneMap zones, ImmutableSortedSet<NodeName> voters, ImmutableSortedSet<NodeName> arbiters)
    {
        var heavy = zones.Members.Select(zone => (Name: zone.Key, Voters: zone.Value.Intersect(voters)))
            .Where(zone => 2 * zone.Voters.Count >= voters.Count).ToList();
        foreach (var (name, own) in heavy)
        {
            var movable = own.Intersect(arbiters);
            var remedy = !movable.IsEmpty && 2 * own.Except(movable).Count < voters.Count
                ? $"Move the arbiter {string.Join(", ", movable)} to a zone of its own"
                : 2 * own.Count == voters.Count && voters.Count < Configuration.MaxVoters
                ? $"An arbiter outside {string.Join(" and ", heavy.Select(zone => zone.Name))} would break the tie"
                : "Give two zones the same number of votes, and put an arbiter in a third";
            yield return (name, FormattableString.Invariant(
                $"Zone {name} holds {own.Count} of {voters.Count} votes, so its loss stops the cluster. {remedy}."));
        }
    }
}
