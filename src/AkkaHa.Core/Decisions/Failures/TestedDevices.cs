using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>A fence device, and a node that it is configured for.</summary>
internal readonly record struct DeviceUse(NodeName Node, string Device) : IComparable<DeviceUse>
{
    public int CompareTo(DeviceUse other) =>
        (Node.CompareTo(other.Node), string.CompareOrdinal(Device, other.Device)) is (0, var byDevice)
            ? byDevice
            : Node.CompareTo(other.Node);
}

/// <summary>
/// The results of fence device tests. A busy host or BMC sometimes answers late, so a device is retested before its
/// failure is reported.
/// </summary>
internal sealed record TestedDevices
{
    /// <summary>
    /// The retest interval while something is wrong. A node that has been away this long has finished any clean
    /// shutdown.
    /// </summary>
    public static readonly TimeSpan RetestInterval = TimeSpan.FromMinutes(1);

    public static readonly TimeSpan AfterNewNode = TimeSpan.FromSeconds(10);

    public static TestedDevices None { get; } = new();

    /// <summary>The devices that failed twice in a row and have not worked since.</summary>
    public ImmutableSortedSet<DeviceUse> Failing { get; private init; } = [];

    private ImmutableSortedSet<DeviceUse> Suspected { get; init; } = [];

    /// <summary>Whether each tested device either works or is known to fail.</summary>
    public bool IsConclusive => Suspected.IsEmpty;

    internal TestedDevices Keep(Func<DeviceUse, bool> isConfigured) =>
        new() { Failing = [.. Failing.Where(isConfigured)], Suspected = [.. Suspected.Where(isConfigured)] };

    /// <summary>The delay of the next test; null if the regular one suffices.</summary>
    /// <param name="afterFirstFailure">The delay after a first failure.</param>
    /// <param name="isAnyAway">Whether a node is away. Crossed devices show only then.</param>
    public TimeSpan? NextTestIn(TimeSpan afterFirstFailure, bool isAnyAway) =>
        // An SBD disk gets its slots only when the daemons start, and an operator who fixes a device wants feedback.
        !Suspected.IsEmpty ? afterFirstFailure : !Failing.IsEmpty || isAnyAway ? RetestInterval : null;

    /// <summary>The delay of the next test if another node is now away; otherwise null.</summary>
    public static TimeSpan? AfterLoss(IEnumerable<NodeName> before, IEnumerable<NodeName> away) =>
        away.Except(before).Any() ? RetestInterval : null;

    /// <summary>
    /// Adds the results of an automatic or manual test; untested devices keep their status. Also returns the devices
    /// that have begun to fail, and those that work again.
    /// </summary>
    public (TestedDevices Next, ImmutableSortedSet<DeviceUse> Broken, ImmutableSortedSet<DeviceUse> Mended) Add(
        IReadOnlyDictionary<DeviceUse, bool> works)
    {
        var bad = works.Where(use => !use.Value).Select(use => use.Key).ToImmutableSortedSet();
        var good = works.Where(use => use.Value).Select(use => use.Key).ToImmutableSortedSet();
        var broken = bad.Intersect(Suspected).Except(Failing);
        return (
            new TestedDevices
            {
                Failing = Failing.Except(good).Union(broken),
                Suspected = Suspected.Except(good).Union(bad).Except(broken).Except(Failing),
            },
            broken,
            Failing.Intersect(good));
    }
}
