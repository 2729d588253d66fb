using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Decisions.Crm;

/// <summary>A node of the model world: an LRM that obeys the rules of orders, and guests that outlive its daemon but not its power.</summary>
internal sealed partial class SimNode(NodeName name, int memoryMib = 1_000_000)
{
    private readonly Dictionary<ResourceId, GuestReport> _known = [];
    private long _sessions;
    private long _sequence;
    private long _asOf = -1;
    private long _armedAt = -1;
    private long? _leaseFreeSince;

    public NodeName Name { get; } = name;

    public bool HasPower { get; private set; }

    public bool DaemonRuns { get; private set; }

    /// <summary>Partitioned from all other nodes: orders and reports are lost, and guests keep running.</summary>
    public bool IsCutOff { get; set; }

    public int BootNumber { get; private set; }

    public HashSet<ResourceId> Running { get; } = [];

    /// <summary>Unkillable processes, blocked on a storage. They may still write.</summary>
    public HashSet<ResourceId> Stuck { get; } = [];

    public Session Session { get; private set; }

    /// <summary>Storages that have been unreachable long enough for their guests to be given up.</summary>
    public HashSet<string> LostStorages { get; } = [];

    /// <summary>The daemon is shutting down cleanly. Once no guest runs here, it accepts no more orders.</summary>
    public bool IsLeaving { get; private set; }

    /// <summary>Requests a clean shutdown, which running guests prevent.</summary>
    public void Leave() => IsLeaving = IsMember && !Copies.Any();

    public bool IsMember => HasPower && DaemonRuns && !IsCutOff;

    public void PowerOn()
    {
        if (HasPower)
            return;
        HasPower = true;
        _leaseFreeSince = null;
        _armedAt = -1;
        BootNumber++;
        StartDaemon();
    }

    public void PowerOff()
    {
        HasPower = DaemonRuns = false;
        Running.Clear();
        Stuck.Clear();
        ForgetMoves();
        _known.Clear();
    }

    public void StopDaemon() => DaemonRuns = false;

    /// <summary>A live node whose session was abandoned opens a new one.</summary>
    public void Reopen(Session session)
    {
        if (IsMember && session == Session)
            Restart();
    }

    /// <summary>The daemon opens a new session, which cancels a pending shutdown.</summary>
    public void Restart()
    {
        StopDaemon();
        StartDaemon();
    }

    public void StartDaemon()
    {
        if (!HasPower || DaemonRuns)
            return;
        DaemonRuns = true;
        IsLeaving = false;
        Session = new Session(new Boot(Name, new BootId(FormattableString.Invariant($"boot-{BootNumber}"))), ++_sessions);
        _sequence = 0;
        _asOf = -1;
        _known.Clear();
        foreach (var id in Running)
            _known[id] = new GuestReport(id, World.UuidOf(id), GuestState.Running, Token.None);
        FindMoves();
    }

    /// <summary>Delivers an order, possibly late or twice. A start may fail, and may leave a process behind.</summary>
    public void Receive(Order order, bool startFails, bool leavesProcess)
    {
        if (!IsMember || IsLeaving || order.Session != Session)
            return;
        if (order.Token <= (_known.TryGetValue(order.Id, out var known) ? known.Token : Token.None))
            return;
        var uuid = World.UuidOf(order.Id);
        if (order is not (Order.Start or Order.Stop))
        {
            Move(order, startFails);
            return;
        }

        EndMoves(order);
        if (Stuck.Contains(order.Id) || (order is Order.Start { IsConfirmation: false } && !Running.Contains(order.Id) && leavesProcess))
        {
            Running.Add(order.Id);
            Stuck.Add(order.Id);
            _known[order.Id] = new GuestReport(order.Id, uuid, GuestState.StopFailed, order.Token, "its process hangs");
            return;
        }

        if (order is Order.Start { IsConfirmation: true } && !Running.Contains(order.Id))
        {
            _known[order.Id] = new GuestReport(order.Id, uuid, GuestState.Stopped, order.Token);
        }
        else if (order is Order.Start)
        {
            if (!Running.Contains(order.Id) && startFails)
            {
                _known[order.Id] = new GuestReport(order.Id, uuid, GuestState.Failed, order.Token, "it would not start");
                return;
            }

            Running.Add(order.Id);
            _known[order.Id] = new GuestReport(order.Id, uuid, GuestState.Running, order.Token);
        }
        else
        {
            Running.Remove(order.Id);
            _known[order.Id] = new GuestReport(order.Id, uuid, GuestState.Stopped, order.Token);
        }
    }

    /// <summary>An operator starts the guest manually, and the daemon notices.</summary>
    public void StartInSight(ResourceId id)
    {
        Running.Add(id);
        _known[id] = new GuestReport(id, World.UuidOf(id), GuestState.Running, _known.TryGetValue(id, out var known) ? known.Token : Token.None);
    }

    /// <summary>A guest dies by itself.</summary>
    public void Crash(ResourceId id)
    {
        Stuck.Remove(id);
        if ((Running.Remove(id) | AtSwitchOver.Remove(id) | Incoming.Remove(id)) && _known.TryGetValue(id, out var known) && !known.IsReleased)
            _known[id] = known with { State = GuestState.Stopped, Reason = "it crashed" };
    }

    public NodeReport Report() => new(
        Session, "identity-" + Name, ++_sequence, memoryMib, _known.ToImmutableSortedDictionary())
    {
        AsOf = _asOf,
        MigratesLive = true,
        FindsCopies = true,
        TakesMovedGuests = true,
        IsLeaving = IsLeaving,
        ArmedAt = _armedAt,
        LeaseFreeSince = _leaseFreeSince,
        Storages = new[] { "nfs1", "nfs2" }.ToImmutableSortedDictionary(
            s => s, s => new StorageSight(!LostStorages.Contains(s), HasFailed: LostStorages.Contains(s)), StringComparer.Ordinal),
    };

    /// <summary>Tells the node whether its guests depend on its lease.</summary>
    public void Tell(LeaseRule rule)
    {
        if (!IsMember || rule.Session != Session)
            return;
        if (rule.IsArmed)
            (_armedAt, _leaseFreeSince) = (Math.Max(_armedAt, rule.Index), _leaseFreeSince < rule.Index ? null : _leaseFreeSince);
        else if (rule.Index > _armedAt)
            _leaseFreeSince = rule.Index;
    }

    /// <summary>Delivers a CRM query, possibly late. The node scans for all guests, whoever started them.</summary>
    public void Ask(long asOf)
    {
        if (!IsMember || asOf <= _asOf)
            return;
        _asOf = asOf;
        foreach (var id in Running.Where(id => !_known.TryGetValue(id, out var known) || known.IsReleased))
            _known[id] = new GuestReport(id, World.UuidOf(id), GuestState.Running, _known.TryGetValue(id, out var known) ? known.Token : Token.None);
    }

    /// <summary>A guest is started outside HA. It is reported only on a query.</summary>
    public void StartByHand(ResourceId id) => Running.Add(id);
}
