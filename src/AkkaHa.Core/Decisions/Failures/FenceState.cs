using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>The state of a <see cref="FenceOperation"/>.</summary>
internal abstract record FenceState
{
    /// <summary>No device is in use. The level is tried once its time has come and the CRM has authority.</summary>
    public sealed record Waiting(int Level, TimeSpan NotBefore = default) : FenceState;

    /// <summary>A level is being switched, read or cross-checked.</summary>
    public sealed record Trying(int Level) : FenceState;

    /// <summary>The target is off. This is final.</summary>
    public sealed record Proven : FenceState;
}

/// <summary>What a fence operation has found out about one level.</summary>
internal sealed record LevelFindings
{
    /// <summary>It read off while another node fell silent. It is only read now, and banned if it reads on.</summary>
    public bool IsSuspect { get; init; }

    /// <summary>It controls another host, and is skipped.</summary>
    public bool IsBanned { get; init; }

    /// <summary>Its devices accepted the order but still read on.</summary>
    public bool IsStillOn { get; init; }

    /// <summary>Since when it has read off while the host responded.</summary>
    public TimeSpan? ContradictedSince { get; init; }

    /// <summary>Since when its outlets have read each node as off; empty unless the last reading was "off".</summary>
    public ImmutableDictionary<NodeName, TimeSpan> OutletsOff { get; init; } = [];

    /// <summary>
    /// When the outlets count. A host briefly keeps running without them, writing its disks and answering polls. The
    /// same applies to the outlets of other silent nodes, which may feed the target.
    /// </summary>
    public TimeSpan RunDownAt => OutletsOff.Values.Max() + HostAnswers.RunDown;

    /// <summary>Its outlets have read exactly these nodes as off.</summary>
    public LevelFindings WithOutletsOff(ImmutableSortedSet<NodeName> off, TimeSpan now) =>
        this with { OutletsOff = off.ToImmutableDictionary(n => n, n => OutletsOff.GetValueOrDefault(n, now)) };
}
