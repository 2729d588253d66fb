using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Leases;

/// <summary>A node's status according to the storage heartbeat.</summary>
internal enum Pulse
{
    /// <summary>This node reads no area that the other writes, or has not read it for long enough.</summary>
    Unknown,

    /// <summary>It writes, and renews its lease.</summary>
    Leased,

    /// <summary>It writes, and cannot renew its lease.</summary>
    Isolated,

    /// <summary>Its watchdog feeder writes in place of its daemon.</summary>
    DaemonDown,

    /// <summary>Its extension has expired: it reports that, or has not written for that long.</summary>
    Stopped,
}

/// <summary>One block of a node's slot.</summary>
/// <param name="Boot">The writer.</param>
/// <param name="Counter">When the write started, in ticks of CLOCK_BOOTTIME. A boot never repeats it.</param>
/// <param name="Pulse">The writer's condition.</param>
internal sealed record HeartbeatRecord(Boot Boot, long Counter, Pulse Pulse)
{
    /// <summary>The position at which <see cref="Denied"/> was true.</summary>
    public LogPosition AsOf { get; init; }

    /// <summary>The nodes that the committed state denies.</summary>
    public ImmutableSortedSet<NodeName> Denied { get; init; } = [];

    /// <summary>The writer runs nothing, and accepts no lease unless it is admitted after this position.</summary>
    public LogPosition? EndedAsOf { get; init; }
}

/// <summary>
/// The content of a heartbeat area. Block 0 is the header, and each slot has three blocks. The daemon writes the first
/// two in turn, so that one torn or late write cannot erase a denial. The third is the watchdog feeder's.
/// </summary>
/// <param name="Id">Random, so that an area that was created again is another area.</param>
/// <param name="Records">The intact records by block number.</param>
internal sealed record HeartbeatImage(Guid Id, ImmutableSortedDictionary<int, HeartbeatRecord> Records)
{
    /// <summary>The number of blocks in a slot.</summary>
    public const int BlocksPerSlot = 3;

    /// <summary>The copy that the watchdog feeder writes.</summary>
    public const int FeederCopy = 2;

    /// <summary>The numbers of the blocks that are neither empty nor intact.</summary>
    public ImmutableSortedSet<int> Torn { get; init; } = [];

    /// <summary>The block number of one copy in a slot.</summary>
    public static int Block(int slot, int copy) => 1 + ((slot - 1) * BlocksPerSlot) + copy;

    /// <summary>The daemon's two copies in a slot; null for one that is empty or torn.</summary>
    public HeartbeatRecord?[] Copies(int slot) =>
        [Records.GetValueOrDefault(Block(slot, 0)), Records.GetValueOrDefault(Block(slot, 1))];

    /// <summary>
    /// The slots in which any block, the feeder's too, may have been written since an earlier read. A torn block always
    /// counts, because it may have been intact in between.
    /// </summary>
    public IEnumerable<int> SlotsWrittenSince(HeartbeatImage earlier) =>
        Records.Keys.Union(earlier.Records.Keys).Where(block => WriteIn(block) != earlier.WriteIn(block))
            .Concat(Torn).Select(block => ((block - 1) / BlocksPerSlot) + 1).Distinct();

    private (Boot, long)? WriteIn(int block) =>
        Records.TryGetValue(block, out var record) ? (record.Boot, record.Counter) : null;
}

/// <summary>One successful read of an area. Times are CLOCK_BOOTTIME.</summary>
/// <param name="Image">Its result.</param>
/// <param name="Started">When it started.</param>
/// <param name="Ended">When it ended.</param>
internal sealed record AreaRead(HeartbeatImage Image, TimeSpan Started, TimeSpan Ended)
{
    /// <summary>The start of the reader's last write that was complete before this read; null if none.</summary>
    public TimeSpan? WrittenAt { get; private init; }

    /// <summary>Notes that write, unless the read has found another area than the one that was written.</summary>
    public AreaRead Following(HeartbeatRecord? written) =>
        Image.Records.Values.Any(record => record.Boot == written?.Boot && record.Counter >= written.Counter)
            ? this with { WrittenAt = TimeSpan.FromTicks(written!.Counter) }
            : this;
}
