using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.Node;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Marks;
using AkkaHa.Protocol.Lrm;

namespace AkkaHa.Cluster.Storage;

/// <summary>
/// Writes and reads the marks on this node's storages, exchanges the known ones with the other nodes, and gives the LRM
/// the <see cref="MarkLedger"/>s' verdicts. An arbiter takes part, since it may be the only one to remember a mark.
/// </summary>
internal sealed class MarkActor : TimedActor
{
    private sealed record WriteDue;

    private sealed record ReadDue(string Storage);

    private sealed record Accessed(string Storage, MarkAccess Access, MarkReading? Reading, string Error);

    // GlusterFS and CIFS serve a file from the client's cache for a second.
    private static readonly TimeSpan CacheTime = TimeSpan.FromSeconds(1.2);

    private readonly LocalNode _node;
    private readonly NodeStorages _storages;
    private readonly IMarkStore _store;
    private readonly Dictionary<string, MarkAccess> _running = [];
    private readonly HashSet<string> _readsDue = [];
    private ImmutableList<string> _reachable = [];
    private ImmutableSortedSet<NodeName> _peers = [];
    private ImmutableList<MarkView> _views = [];

    public MarkActor(LocalNode node, NodeStorages storages, IActorRef membership)
    {
        (_node, _storages, _store) = (node, storages, storages.Marks!);
        membership.Tell(WatchMembership.Instance, Self);
        Receive<MembershipView>(OnMembership);
        Receive<ClusterKnown>(m => Join(m.Cluster));
        Receive<StorageStatuses>(OnStorages);
        Receive<KnownMarks>(OnHeard);
        Receive<WriteDue>(_ => _reachable.ForEach(storage => Access(storage, writes: true)));
        Receive<ReadDue>(m => Access(m.Storage, writes: false));
        Receive<Accessed>(OnAccessed);
    }

    private MarkMemory Memory => _store.Memory;

    protected override void PreStart()
    {
        Context.Local(ActorNames.Storage).Tell(WatchStorages.Instance, Self);
        Timers.StartPeriodicTimer("write", new WriteDue(), MarkLedger.Interval);
    }

    private void OnMembership(MembershipView view)
    {
        var before = _peers;
        _peers = view.Reachable.Remove(_node.Self);
        foreach (var storage in Memory.Ledgers.Keys)
            Announce(storage, _peers.Except(before), advanced: null);
    }

    private void Join(Guid cluster)
    {
        if (cluster == Memory.Cluster)
            return;
        _store.Memory = MarkMemory.Empty with { Cluster = cluster };
        _running.Clear();
        _reachable.ForEach(storage => Access(storage, writes: true));
        Publish();
    }

    private void OnStorages(StorageStatuses statuses)
    {
        var before = _reachable;
        _reachable = [.. Marked().Select(each => each.Name)
            .Where(name => statuses.ByName.GetValueOrDefault(name).IsReachable)];
        foreach (var storage in Memory.Ledgers.Keys.Union(before).Except(_reachable.Intersect(before)))
        {
            _running.Remove(storage);
            _store.Memory = Memory.With(storage, ledger => ledger.AfterOutage());
        }

        foreach (var storage in _reachable.Except(before))
            Access(storage, writes: true);
        Publish();
    }

    private void OnHeard(KnownMarks heard)
    {
        // Adopt the sender's cluster id if this node has none. A node without a vote always does, since it has no
        // replica to tell it the id, and all members belong to one cluster.
        if (Memory.Cluster == Guid.Empty || !_node.Voters.Contains(_node.Self))
            Join(heard.Cluster);
        if (heard.Cluster != Memory.Cluster)
            return;
        _store.Memory = Memory.With(heard.Storage, ledger => ledger.Heard(heard.Marks, heard.Advanced));

        // A verdict that rests on the last reading may only be late.
        if (!Publish() && Memory.Of(heard.Storage).IsRead)
            return;
        Access(heard.Storage, writes: false);
        Timers.StartSingleTimer(new ReadDue(heard.Storage), new ReadDue(heard.Storage), CacheTime);
    }

    private void OnAccessed(Accessed result)
    {
        var (storage, access, reading, error) = result;
        if (!ReferenceEquals(_running.GetValueOrDefault(storage), access))
            return;
        _running.Remove(storage);
        _store.Memory = Memory.With(storage, old => reading is null ? old.AfterFailure(error) : old.After(reading));
        if (reading is not null && access.Advance is not null)
            Announce(storage, _peers, reading.Written?.Series);
        Publish();
        if (_readsDue.Remove(storage))
            Access(storage, writes: false);
    }

    private void Access(string name, bool writes)
    {
        var storage = _reachable.Contains(name) ? Marked().Find(each => each.Name == name) : null;
        if (storage is null || Memory.Cluster == Guid.Empty)
            return;
        if (_running.ContainsKey(name))
        {
            _readsDue.Add(name);
            return;
        }

        var (ledger, self, now) = (Memory.Of(name), _node.Self, Context.System.Scheduler.Now);
        var nodes = _node.Nodes.Keys.Except(_node.Arbiters).Union(ledger.Known.Select(mark => mark.Series.Node));
        var access = _running[name] = new MarkAccess(
            Memory.Cluster, self, [.. nodes], writes ? stored => ledger.Advance(stored, self, now) : null);
        _store.AccessAsync(storage, access).PipeTo(
            Self,
            Self,
            reading => new Accessed(name, access, reading, ""),
            cause => new Accessed(name, access, null, cause.Message.TrimEnd('.')));
    }

    private void Announce(string storage, IEnumerable<NodeName> peers, MarkSeries? advanced)
    {
        var known = new KnownMarks(Memory.Cluster, storage, Memory.Of(storage).Known, advanced);
        foreach (var peer in peers.Where(peer => !known.Marks.IsEmpty && _node.Nodes.ContainsKey(peer)))
            Context.ActorSelection(_node.PathOn(peer, ActorNames.Marks)).Tell(known, ActorRefs.NoSender);
    }

    /// <summary>Has the LRM report at once if a verdict has changed, and returns whether one has.</summary>
    private bool Publish()
    {
        var before = _views;
        _views = _storages.MarkViews;
        if (_views.SequenceEqual(before))
            return false;
        Context.Local(ActorNames.Lrm).Tell(new MarksChanged());
        return true;
    }

    private List<StorageDefinition> Marked() => _storages.Definitions.FindAll(IMarkStore.Suits);
}
