using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>A fence device in its part for one node.</summary>
/// <param name="Node">The node that it is to switch.</param>
/// <param name="Device">What the device is called.</param>
internal readonly record struct DeviceUse(NodeName Node, string Device) : IComparable<DeviceUse>
{
    /// <inheritdoc />
    public int CompareTo(DeviceUse other) => (Node.CompareTo(other.Node), string.CompareOrdinal(Device, other.Device)) is (0, var byDevice) ? byDevice : Node.CompareTo(other.Node);
}

/// <summary>
/// What the tests of a node's fence devices have shown. One bad answer is no news yet: a busy host or controller answers late now and then, so the device is
/// tested again first.
/// </summary>
internal sealed record TestedDevices
{
    /// <summary>After how long the devices are tested again while something is wrong. A node that has been away for so long has no power left from an orderly end.</summary>
    public static readonly TimeSpan AgainSoon = TimeSpan.FromMinutes(1);

    /// <summary>After how long they are tested again when a node has come.</summary>
    public static readonly TimeSpan AfterNewNode = TimeSpan.FromSeconds(10);

    /// <summary>No device was tested yet.</summary>
    public static TestedDevices None { get; } = new();

    /// <summary>Those that have failed twice in a row, and have not worked since.</summary>
    public ImmutableSortedSet<DeviceUse> Failing { get; private init; } = [];

    private ImmutableSortedSet<DeviceUse> Suspected { get; init; } = [];

    /// <summary>Forgets the devices that are no longer configured.</summary>
    internal TestedDevices Keep(Func<DeviceUse, bool> isConfigured) =>
        new() { Failing = [.. Failing.Where(isConfigured)], Suspected = [.. Suspected.Where(isConfigured)] };

    /// <summary>When they are tested again; null where the next regular test will do.</summary>
    /// <param name="afterDoubt">After how long one that has failed once is.</param>
    /// <param name="isAnyAway">Whether a node is away: only then crossed devices show.</param>
    public TimeSpan? Again(TimeSpan afterDoubt, bool isAnyAway) =>
        // An SBD disk gets its slots only when the daemons start, and a person who mends a device wants to know.
        !Suspected.IsEmpty ? afterDoubt : !Failing.IsEmpty || isAnyAway ? AgainSoon : null;

    /// <summary>When they are tested again since a node has gone; null where none has.</summary>
    /// <param name="before">The nodes that were away before.</param>
    /// <param name="away">Those that are away now.</param>
    public static TimeSpan? AfterLoss(IEnumerable<NodeName> before, IEnumerable<NodeName> away) => away.Except(before).Any() ? AgainSoon : null;

    /// <summary>Some of them were tested, by the node itself or for a person; what was not tested stays as it was.</summary>
    /// <param name="works">Which of them work.</param>
    /// <returns>What is known now, and which devices are news: those that fail from now on, and those that work again.</returns>
    public (TestedDevices Next, ImmutableSortedSet<DeviceUse> Broken, ImmutableSortedSet<DeviceUse> Mended) Hear(IReadOnlyDictionary<DeviceUse, bool> works)
    {
        var bad = works.Where(use => !use.Value).Select(use => use.Key).ToImmutableSortedSet();
        var good = works.Where(use => use.Value).Select(use => use.Key).ToImmutableSortedSet();
        var broken = bad.Intersect(Suspected).Except(Failing);
        return (
            new TestedDevices { Failing = Failing.Except(good).Union(broken), Suspected = Suspected.Except(good).Union(bad).Except(broken).Except(Failing) },
            broken,
            Failing.Intersect(good));
    }
}
