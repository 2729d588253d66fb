using System.Collections.Immutable;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Storage.Heartbeats;

namespace AkkaHa.Devices.Fencing.SelfFence;

/// <summary>Reads and writes a node's heartbeat areas, and reports what they show about the other nodes.</summary>
/// <param name="areas">One area for each shared storage.</param>
/// <param name="bootTime">CLOCK_BOOTTIME.</param>
/// <param name="newId">Generates the id of a new area.</param>
internal sealed class StorageHeartbeat(IEnumerable<IHeartbeatArea> areas, Func<TimeSpan> bootTime, Func<Guid> newId)
{
    // A storage that stays down leaves the terms, or it would stop the guests of all others at the next loss of quorum.
    private static readonly TimeSpan DropAfter = TimeSpan.FromSeconds(30);

    private ImmutableArray<AreaChannel> _channels = [.. areas.Select(area => new AreaChannel(area, bootTime))];
    private readonly TimeSpan _startedAt = bootTime();
    private ImmutableDictionary<string, AreaHistory> _histories = ImmutableDictionary<string, AreaHistory>.Empty;
    private volatile CommittedDenials _denials = CommittedDenials.None;
    private TaskCompletionSource _nextBeat = new();

    /// <summary>Asks for a beat before the next regular one, since a failover waits for it.</summary>
    public Action? OnNewDenial { get; set; }

    private IEnumerable<AreaHistory> Histories => Volatile.Read(ref _histories).Values;

    /// <summary>This node's replica has a new committed state.</summary>
    public void Follow(ClusterState committed, LogPosition position)
    {
        var before = _denials;
        _denials = before.Follow(committed, position);
        if (_denials.Nodes.Keys.Any(node => !before.Nodes.ContainsKey(node)))
            OnNewDenial?.Invoke();
    }

    /// <summary>The position of a node's final denial; null if it may still return with its guests.</summary>
    public LogPosition? FinalDenialOf(NodeName node) =>
        _denials is var known && known.Nodes.GetValueOrDefault(node) is { IsFinal: true } ? known.AsOf : null;

    /// <summary>What the areas in a node's terms show of it.</summary>
    public Pulse PulseOf(NodeName node, FreezeTerms terms) =>
        In(terms).Select(area => area.PulseOf(node, terms.Ttl, bootTime()))
            .Where(p => p != Pulse.Unknown).Order().FirstOrDefault();

    /// <summary>Whether a node has written in the last seconds that it is cut off or that its daemon is down.</summary>
    public bool IsAliveWithoutLease(NodeName node) => Shows(node, Pulse.Isolated) || Shows(node, Pulse.DaemonDown);

    /// <summary>Whether such a node writes again. For any other node the answer comes at once.</summary>
    public async Task<bool> WritesAgainAsync(NodeName node)
    {
        var askedAt = bootTime();
        while (IsAliveWithoutLease(node))
        {
            if (Histories.Any(area => area.HasWrittenSince(node, askedAt)))
                return true;
            await Volatile.Read(ref _nextBeat).Task.ConfigureAwait(false);
        }

        return false;
    }

    /// <summary>Adds the storage's part to a voter's answer about a self-fence bound.</summary>
    public BoundAnswer Complete(BoundAnswer answer, RollEntry? entry, LeaseSettings settings)
    {
        var boot = answer.Question.Boot;
        var denial = _denials.Nodes.GetValueOrDefault(boot.Node);
        if (entry?.Freeze is not { } terms || denial?.Index != answer.Question.DenialIndex)
            return answer;

        var bound = settings.Bound((entry.Terms with { NodeTtl = terms.Ttl }).With(terms));
        var remaining = In(terms).Min(area => area.BoundSince(entry, denial)) + bound - bootTime();
        return answer with
        {
            StorageRemaining = remaining < TimeSpan.Zero ? TimeSpan.Zero : remaining,
            HasEnded = In(terms).Any(area => area.HasEnded(boot, denial)),
        };
    }

    /// <summary>Follows a change of the storages.</summary>
    public void Reconfigure(IReadOnlyCollection<string> removed, IEnumerable<IHeartbeatArea> added)
    {
        var isRemoved = _channels.ToLookup(channel => removed.Contains(channel.Area.Storage));
        _channels = [.. isRemoved[false], .. added.Select(area => new AreaChannel(area, bootTime))];
        ImmutableInterlocked.Update(ref _histories, all => all.RemoveRange(removed));
        foreach (var channel in isRemoved[true])
            channel.Area.Close();
    }

    /// <summary>Releases the storages.</summary>
    public void Close()
    {
        OnNewDenial = null;
        foreach (var channel in _channels)
            channel.Area.Close();
    }

    internal bool Shows(NodeName node, Pulse pulse) =>
        Histories.Any(area => area.PulseOf(node, TimeSpan.MaxValue, bootTime()) == pulse);

    /// <summary>Writes this node's slot in each area, and then reads the area.</summary>
    internal void Beat(FreezePermit permit, bool mayCreate, Func<HeartbeatRecord> record, Action<AreaRead> onRead)
    {
        CommittedDenials Denials() =>
            _denials is var known && known.Cluster == permit.Cluster ? known : CommittedDenials.None;
        Interlocked.Exchange(ref _nextBeat, new()).SetResult();
        foreach (var channel in _channels)
        {
            var name = channel.Area.Storage;
            HeartbeatRecord? Next() =>
                _histories.GetValueOrDefault(name)?.WithDenials(record(), Denials(), permit.Slot);
            void OnRead(AreaRead read)
            {
                var history = AreaHistory.After(_histories.GetValueOrDefault(name), read)
                    .Count(Denials(), permit.Slot, read.Ended);
                ImmutableInterlocked.Update(ref _histories, all => all.SetItem(name, history));
                onRead(read);
            }

            _ = RepeatAsync(
                () => channel.BeatAsync(permit, mayCreate ? newId : null, Next, OnRead),
                () => _histories.GetValueOrDefault(name)?.IsBehind(Denials()) == true);
        }
    }

    // A failover waits for a new denial, which takes a write of each copy and one more read.
    private async Task RepeatAsync(Func<Task> beat, Func<bool> isBehind)
    {
        const int BeatsForDenial = 3;
        var began = bootTime();
        await beat().ConfigureAwait(true);
        // On a slow storage, these would still be running when the next regular beat begins.
        bool HasTime() => bootTime() - began < AreaHistory.Interval / 4;
        for (var count = 1; count < BeatsForDenial && isBehind() && HasTime(); count++)
            await beat().ConfigureAwait(true);
    }

    /// <summary>
    /// The areas for the next terms: those that work, are known to be shared, and are on a storage that the guests use.
    /// A frozen node must write and read every area in its terms, so any other would be one more way to lose guests.
    /// </summary>
    internal ImmutableSortedSet<Guid> UsableAreas(
        NodeName self, ImmutableSortedSet<Guid> current, IReadOnlyCollection<string> used)
    {
        var now = bootTime();
        bool Works(AreaHistory area) => current.Contains(area.Image.Id)
            ? now - (area.WrittenAt ?? area.WatchedSince) < DropAfter
            : now - area.WrittenAt < DropAfter && area.IsSharedBy(self);
        var working = Volatile.Read(ref _histories).Where(area => Works(area.Value))
            .ToLookup(area => used.Contains(area.Key), area => area.Value.Image.Id);
        // Any area is as safe as another, and without one the node could not freeze at all.
        var usable = (working[true].Any() ? working[true] : working[false]).ToImmutableSortedSet();
        var isStarting = _histories.Count < _channels.Length && now - _startedAt < DropAfter;
        return isStarting ? usable.Union(current) : usable;
    }

    /// <summary>Why areas do not work, one phrase for each.</summary>
    internal IEnumerable<string> Problems() =>
        from channel in _channels
        let area = _histories.GetValueOrDefault(channel.Area.Storage)
        let isSilent = bootTime() - (area?.WrittenAt ?? area?.WatchedSince) > 5 * AreaHistory.Interval
        let problem = channel.Problem ?? (isSilent ? "it does not answer" : null)
        where problem is not null
        select $"storage {channel.Area.Storage}: {problem}";

    private IEnumerable<AreaHistory> In(FreezeTerms terms) => Histories.Where(a => terms.Areas.Contains(a.Image.Id));
}
