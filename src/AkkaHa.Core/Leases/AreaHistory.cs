using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Leases;

/// <summary>What a node has learned from successive reads of one heartbeat area. Times are CLOCK_BOOTTIME.</summary>
/// <param name="Image">The result of the newest read.</param>
/// <param name="ReadAt">When that read started.</param>
/// <param name="WatchedSince">When the first read ended.</param>
internal sealed record AreaHistory(HeartbeatImage Image, TimeSpan ReadAt, TimeSpan WatchedSince)
{
    /// <summary>How often a node reads and writes each area.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // Allows for one write that is a second late.
    private static readonly TimeSpan Recent = 3.5 * Interval;

    /// <summary>A write that happened between two points in time.</summary>
    private sealed record Beat(Pulse Pulse, TimeSpan After, TimeSpan Before);

    private ImmutableDictionary<NodeName, Beat> Beats { get; init; } = ImmutableDictionary<NodeName, Beat>.Empty;

    private ImmutableDictionary<(NodeName, LogPosition), TimeSpan> Durable { get; init; } =
        ImmutableDictionary<(NodeName, LogPosition), TimeSpan>.Empty;

    /// <summary>For each slot, the end of the newest read that found it written.</summary>
    private ImmutableDictionary<int, TimeSpan> ChangedAt { get; init; } = ImmutableDictionary<int, TimeSpan>.Empty;

    /// <summary>The newest <see cref="AreaRead.WrittenAt"/>; null if this node has not written here.</summary>
    public TimeSpan? WrittenAt { get; private init; }

    public static AreaHistory After(AreaHistory? before, AreaRead read)
    {
        var (image, started, ended) = read;
        if (before?.Image.Id != image.Id)
            return new AreaHistory(image, started, ended) { WrittenAt = read.WrittenAt };

        var beats = before.Beats;
        foreach (var (block, record) in image.Records)
        {
            if (before.Image.Records.GetValueOrDefault(block)?.Counter != record.Counter)
                beats = beats.SetItem(record.Boot.Node, new Beat(record.Pulse, before.ReadAt, ended));
        }

        var changes = image.SlotsWrittenSince(before.Image).Select(slot => KeyValuePair.Create(slot, ended));
        return before with
        {
            Image = image,
            ReadAt = started,
            WrittenAt = read.WrittenAt ?? before.WrittenAt,
            Beats = beats,
            ChangedAt = before.ChangedAt.SetItems(changes),
        };
    }

    /// <summary>Starts a timer for each denial read back from this node's slot, and stops all others.</summary>
    public AreaHistory Count(CommittedDenials denials, int slot, TimeSpan now) => this with
    {
        Durable = denials.Nodes
            .Where(denial => IsWritten(slot, denial.Key, denial.Value.KnownSince))
            .Select(denial => (denial.Key, denial.Value.KnownSince))
            .ToImmutableDictionary(key => key, key => Durable.GetValueOrDefault(key, now)),
    };

    /// <summary>Whether a denial is not durable here yet, or no read has followed that.</summary>
    public bool IsBehind(CommittedDenials denials) =>
        denials.Nodes.Any(denial => !(ReadAt > DurableSince(denial.Key, denial.Value)));

    public TimeSpan? DurableSince(NodeName node, Denial denial) =>
        Durable.TryGetValue((node, denial.KnownSince), out var since) ? since : null;

    /// <summary>
    /// The time from which the self-fence bound of a denied boot counts here; null if it has not begun. No extension of
    /// the boot's guests counts from a later time.
    /// </summary>
    /// <remarks>
    /// A boot that writes first either finds the denial, or has completed its write before the denial was durable. Any
    /// read that started later shows that write. The read that showed the denial does not do, because it is not atomic.
    /// A slot that was never seen changing gives no time: this node's reads may come from a cache.
    /// </remarks>
    public TimeSpan? BoundSince(RollEntry entry, Denial denial)
    {
        var durable = DurableSince(entry.Boot.Node, denial);
        var showsLastHeartbeat = entry.Freeze is { WritesFirst: true } && ReadAt > durable;
        return showsLastHeartbeat && ChangedAt.TryGetValue(entry.HeartbeatSlot, out var changed) && changed < durable
            ? changed
            : durable;
    }

    public bool HasEnded(Boot boot, Denial denial) => Image.Records.Values.Any(
        record => record.Boot == boot && record.EndedAsOf is { } ended && !denial.KnownSince.IsAfter(ended));

    /// <summary>Whether another node that would write a denial here was seen writing.</summary>
    public bool IsSharedBy(NodeName self) => Image.Records.Values.Any(
        record => record.Boot.Node != self && record.AsOf != default && Beats.ContainsKey(record.Boot.Node));

    public bool HasWrittenSince(NodeName node, TimeSpan time) => Beats.GetValueOrDefault(node)?.After >= time;

    public Pulse PulseOf(NodeName node, TimeSpan ttl, TimeSpan now)
    {
        var beat = Beats.GetValueOrDefault(node);
        if (now - beat?.After < Recent)
            return beat!.Pulse;
        return ReadAt - (beat?.Before ?? WatchedSince) >= ttl - Interval ? Pulse.Stopped : Pulse.Unknown;
    }

    /// <summary>Fills in the denials. A replica that is behind keeps those that its slot already holds.</summary>
    public HeartbeatRecord WithDenials(HeartbeatRecord record, CommittedDenials denials, int slot) =>
        Image.Copies(slot).Aggregate(
            record with { AsOf = denials.AsOf, Denied = [.. denials.Nodes.Keys] },
            (next, old) =>
                old?.AsOf.IsAfter(next.AsOf) == true ? next with { AsOf = old.AsOf, Denied = old.Denied } : next);

    private bool IsWritten(int slot, NodeName node, LogPosition since) =>
        Image.Copies(slot).All(copy => copy is not null && copy.Denied.Contains(node) && !since.IsAfter(copy.AsOf));
}
