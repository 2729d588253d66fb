using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// Since when the outlets of each fence level have read off. A host briefly keeps running without them, writing its
/// disks and answering polls, so they count only after <see cref="HostAnswers.RunDown"/>. The same applies to the
/// outlets of other silent nodes, which may feed the target.
/// </summary>
internal sealed record OutletReadings
{
    private ImmutableDictionary<int, ImmutableDictionary<NodeName, TimeSpan>> OffSince { get; init; } = [];

    /// <summary>Whether the last reading of a level was "off".</summary>
    public bool AreOff(int level) => OffSince.ContainsKey(level);

    /// <summary>When all hosts that a level reads as off are dead.</summary>
    public TimeSpan RunDownAt(int level) => OffSince[level].Values.Max() + HostAnswers.RunDown;

    /// <summary>A level has read exactly these nodes as off.</summary>
    public OutletReadings With(int level, ImmutableSortedSet<NodeName> off, TimeSpan now)
    {
        var before = OffSince.GetValueOrDefault(level, []);
        var since = off.ToImmutableDictionary(node => node, node => before.GetValueOrDefault(node, now));
        return this with { OffSince = OffSince.SetItem(level, since) };
    }

    /// <summary>A level has failed, and starts over.</summary>
    public OutletReadings Without(int level) => this with { OffSince = OffSince.Remove(level) };
}
