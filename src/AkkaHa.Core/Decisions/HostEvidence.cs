using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions;

/// <summary>The result of probing whether a host is on.</summary>
/// <param name="AsOf">The newest committed entry when the probe began.</param>
/// <param name="At">When it ended, on the monotonic clock.</param>
/// <param name="OnBy">What shows that the host is on; null if nothing does.</param>
internal sealed record HostReading(long AsOf, TimeSpan At, string? OnBy)
{
    public bool IsOn => OnBy is not null;

    public bool IsFresh(TimeSpan now) => now - At <= HostEvidence.MaxAge;
}

/// <summary>What the CRM knows about hosts beyond the log and their newest reports. It decides nothing.</summary>
internal sealed record HostEvidence
{
    /// <summary>How old an answer or a reading may be when a start relies on it.</summary>
    public static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(8);

    public static HostEvidence None { get; } = new();

    /// <summary>The hosts whose power can be read, by a device or at their address.</summary>
    public ImmutableSortedSet<NodeName> Readable { get; init; } = [];

    /// <summary>The hosts whose address can be probed, including those that have never joined.</summary>
    public ImmutableSortedSet<NodeName> Addressable { get; init; } = [];

    /// <summary>The device names of each fence level whose "off" proves a host off, as configured.</summary>
    public ILookup<NodeName, ImmutableList<string>> ProvingLevels { get; init; } =
        Enumerable.Empty<ImmutableList<string>>().ToLookup(_ => default(NodeName));

    /// <summary>The devices that are known to control their host, so their "off" needs no liveness poll.</summary>
    public ImmutableHashSet<(NodeName Host, string Device)> ConfirmedDevices { get; init; } = [];

    /// <summary>The hosts that have an operator as a fence device.</summary>
    public ImmutableSortedSet<NodeName> FencedManually { get; init; } = [];

    public ImmutableDictionary<NodeName, HostReading> Power { get; private init; } = [];

    public ImmutableDictionary<NodeName, HostReading> Address { get; private init; } = [];

    /// <summary>Where another writer of a guest's disks was reported. This outlasts a restart of that daemon.</summary>
    public ImmutableHashSet<(NodeName Host, ResourceId Guest)> Writers { get; private init; } = [];

    /// <summary>
    /// When such a writer last disappeared. It may have migrated, so other nodes' earlier answers are outdated.
    /// </summary>
    public ImmutableDictionary<ResourceId, TimeSpan> WriterGoneAt { get; private init; } = [];

    /// <summary>The hosts whose last report named guests that HA does not manage.</summary>
    public ImmutableSortedSet<NodeName> WithUnmanagedGuests { get; private init; } = [];

    public HostEvidence WithPower(NodeName host, HostReading reading) =>
        this with { Power = Power.SetItem(host, reading) };

    /// <summary>An answer also shows that the host has power. Silence says nothing about that.</summary>
    public HostEvidence WithAddress(NodeName host, HostReading reading) =>
        (reading.IsOn ? WithPower(host, reading) : this) with { Address = Address.SetItem(host, reading) };

    public HostEvidence WithReport(NodeReport report, TimeSpan now)
    {
        var (writers, goneAt) = (Writers, WriterGoneAt);
        foreach (var (id, guest) in report.Guests)
        {
            var key = (report.Session.Node, id);
            if (guest.DiskWriter is not null)
                writers = writers.Add(key);
            else if (!writers.IsEmpty && writers.Contains(key))
                (writers, goneAt) = (writers.Remove(key), goneAt.SetItem(id, now));
        }

        var host = report.Session.Node;
        var unmanaged = report.Foreign.Guests > 0 ? WithUnmanagedGuests.Add(host) : WithUnmanagedGuests.Remove(host);
        return this with { Writers = writers, WriterGoneAt = goneAt, WithUnmanagedGuests = unmanaged };
    }
}
