using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// Since when the outlets of each fence level have read off. A machine runs on for a moment without them: it writes its disks, and it answers a call. So outlets count
/// only when they have read off for <see cref="HostAnswers.RunDown"/>. That goes for those of other silent nodes too, which may feed the node that is fenced.
/// </summary>
internal sealed record OutletReadings
{
    private ImmutableDictionary<int, ImmutableDictionary<NodeName, TimeSpan>> OffSince { get; init; } = [];

    /// <summary>Whether the last reading of a level was "off".</summary>
    public bool AreOff(int level) => OffSince.ContainsKey(level);

    /// <summary>When the last of the machines that a level has read off is dead.</summary>
    public TimeSpan RunDownAt(int level) => OffSince[level].Values.Max() + HostAnswers.RunDown;

    /// <summary>A level has read these nodes off, and no others.</summary>
    public OutletReadings With(int level, ImmutableSortedSet<NodeName> off, TimeSpan now)
    {
        var before = OffSince.GetValueOrDefault(level, []);
        return this with { OffSince = OffSince.SetItem(level, off.ToImmutableDictionary(node => node, node => before.GetValueOrDefault(node, now))) };
    }

    /// <summary>A level has failed, and begins anew.</summary>
    public OutletReadings Without(int level) => this with { OffSince = OffSince.Remove(level) };
}
