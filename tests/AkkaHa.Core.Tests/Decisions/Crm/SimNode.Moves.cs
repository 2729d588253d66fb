using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Decisions.Crm;

/// <summary>
/// Migrations in the model, following QEMU: a destination runs nothing until it is resumed. A source pauses at
/// switchover, and resumes by itself if the hand-over fails.
/// </summary>
internal sealed partial class SimNode
{
    private readonly Dictionary<ResourceId, string> _sentTo = [];
    private readonly HashSet<ResourceId> _departed = [];
    private long _addresses;

    /// <summary>Incoming copies, by the address that they listen on.</summary>
    public Dictionary<ResourceId, string> Incoming { get; } = [];

    /// <summary>The incoming copies that are complete.</summary>
    public HashSet<ResourceId> Arrived { get; } = [];

    /// <summary>Paused guests. After a hand-over order, they may resume at any time.</summary>
    public HashSet<ResourceId> AtSwitchOver { get; } = [];

    /// <summary>All other nodes.</summary>
    public IReadOnlyList<SimNode> Peers { get; set; } = [];

    /// <summary>The guests that have a process here, running or not.</summary>
    public IEnumerable<ResourceId> Copies => Running.Concat(AtSwitchOver).Concat(Incoming.Keys);

    private void ForgetMoves()
    {
        Incoming.Clear();
        Arrived.Clear();
        AtSwitchOver.Clear();
        _departed.Clear();
    }

    /// <summary>A new daemon finds the migrations that its predecessor left unfinished.</summary>
    private void FindMoves()
    {
        foreach (var id in Incoming.Keys)
            _known[id] = new GuestReport(id, World.UuidOf(id), GuestState.Incoming, Token.None);
        foreach (var id in AtSwitchOver)
            _known[id] = new GuestReport(id, World.UuidOf(id), GuestState.AtSwitchOver, Token.None);
        foreach (var id in _departed)
            _known[id] = new GuestReport(id, World.UuidOf(id), GuestState.Departed, Token.None);
        _departed.Clear();
    }

    /// <summary>Before a start or a stop, an incoming copy is killed and a paused source resumes.</summary>
    private void EndMoves(Order order)
    {
        _departed.Remove(order.Id);
        Incoming.Remove(order.Id);
        Arrived.Remove(order.Id);
        if (AtSwitchOver.Remove(order.Id))
            Running.Add(order.Id);
    }

    private void Move(Order order, bool fails)
    {
        var (id, token) = (order.Id, order.Token);
        var (state, reason) = order switch
        {
            Order.Receive => Receive(id, fails),
            Order.Send send => Send(id, send.Address, fails),
            Order.Complete => Complete(id, fails),
            Order.Continue => Continue(id, fails),
            Order.Resume => Resume(id),
            Order.Attest => (Stand(id), null),
            _ => throw new InvalidOperationException($"the model does not know {order}"),
        };
        _known[id] = new GuestReport(id, World.UuidOf(id), state, token, reason) { Address = Incoming.GetValueOrDefault(id) };
    }

    private (GuestState, string?) Receive(ResourceId id, bool fails)
    {
        if (Running.Contains(id) || AtSwitchOver.Contains(id))
            return (Stand(id), "it runs here");
        _departed.Remove(id);
        Arrived.Remove(id);
        Incoming.Remove(id);
        if (fails)
            return (GuestState.Failed, "it cannot be received");
        Incoming[id] = FormattableString.Invariant($"{Name}#{++_addresses}");
        return (GuestState.Incoming, null);
    }

    private (GuestState, string?) Send(ResourceId id, string address, bool fails)
    {
        if (!Running.Contains(id))
            return (Stand(id), null);
        if (fails || Stuck.Contains(id) || Destination(id, address) is null)
            return (GuestState.Running, "the copy failed");
        Running.Remove(id);
        AtSwitchOver.Add(id);
        _sentTo[id] = address;
        return (GuestState.AtSwitchOver, null);
    }

    private (GuestState, string?) Complete(ResourceId id, bool fails)
    {
        if (!AtSwitchOver.Remove(id))
            return (Stand(id), null);
        if (fails || Destination(id, _sentTo[id]) is not { } destination)
        {
            Running.Add(id);
            return (GuestState.Running, "the hand-over failed");
        }

        destination.Arrived.Add(id);
        _departed.Add(id);
        return (GuestState.Departed, null);
    }

    private (GuestState, string?) Continue(ResourceId id, bool fails)
    {
        if (!Incoming.Remove(id))
            return (Stand(id), null);
        if (!Arrived.Remove(id) || fails)
            return (GuestState.Failed, "it did not arrive whole");
        Running.Add(id);
        return (GuestState.Running, null);
    }

    private (GuestState, string?) Resume(ResourceId id)
    {
        if (AtSwitchOver.Remove(id))
            Running.Add(id);
        return (Stand(id), null);
    }

    private GuestState Stand(ResourceId id) =>
        Running.Contains(id) ? GuestState.Running
        : AtSwitchOver.Contains(id) ? GuestState.AtSwitchOver
        : Incoming.ContainsKey(id) ? GuestState.Incoming
        : _departed.Contains(id) ? GuestState.Departed
        : GuestState.Stopped;

    private SimNode? Destination(ResourceId id, string address) =>
        IsMember ? Peers.FirstOrDefault(n => n.HasPower && !n.IsCutOff && n.Incoming.TryGetValue(id, out var at) && at == address) : null;
}
