using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>Lets other members operate the fence devices that this node cannot reach.</summary>
internal static class FenceRelays
{
    private const int MaxRelays = 2;

    /// <summary>
    /// The proving levels that other members try when they fail from this node. <paramref name="hosts"/> excludes
    /// arbiters, which have no fence devices.
    /// </summary>
    public static ImmutableList<RelayedLevel> Levels(
        FenceTask fence, NodeName self, IEnumerable<NodeName> hosts,
        IEnumerable<IEnumerable<(string Name, bool ProvesOff)>> levels) =>
    [
        .. from member in fence.Observers.Intersect(hosts).Remove(self).Remove(fence.Attempt.Boot.Node).Take(MaxRelays)
           from level in levels
           where level.All(device => device.ProvesOff)
           select new RelayedLevel(member, [.. level.Select(device => device.Name)]),
    ];

    /// <summary>
    /// The BMCs among <paramref name="against"/> that a relaying member reads to cross-check a level. A member offers
    /// only the devices of proving levels.
    /// </summary>
    public static ImmutableList<string> ReadAgainst(
        IEnumerable<string> against,
        IEnumerable<IEnumerable<(string Name, bool ProvesOff, bool ReadsMachine)>> levels) =>
    [
        .. (from level in levels
            where level.All(device => device.ProvesOff)
            from device in level
            where device.ReadsMachine
            select device.Name).Intersect(against),
    ];

    /// <summary>
    /// How long a relaying member may take: as long as a slow device if it uses one, and less if it only has to issue a
    /// permit (<paramref name="permit"/> is zero). A reading needs no permit.
    /// </summary>
    public static TimeSpan Timeout(bool isReading, long permit) =>
        TimeSpan.FromSeconds(isReading || permit != 0 ? 30 : 3);
}
