using Akka.Actor;
using Akka.Remote.Transport;
using AkkaHa.Node.Remoting;
using AkkaHa.Simulation.Engine;

namespace AkkaHa.Simulation.Network;

/// <summary>
/// The network between the simulated machines. Connections behave like TCP: ordered and lossless until they break.
/// Faults apply to the links between hosts, separately for each direction.
/// </summary>
internal sealed class SimulatedNetwork(EventLoop loop)
{
    /// <summary>The delay before Linux first repeats an unanswered SYN.</summary>
    private static readonly TimeSpan FirstDialPause = TimeSpan.FromSeconds(1);

    private const int FirstFreePort = 32768;

    private readonly Chance _chance = loop.CreateChance("network");
    private readonly Dictionary<(string From, string To), Link> _links = [];
    private readonly Dictionary<string, Host> _hosts = [];
    private readonly List<SimulatedConnection> _connections = [];
    private int _connectionCount;

    public ShortcutPolicy ShortcutPolicy { get; } = new();

    public Dictionary<long, Shortcut.Signpost> Signposts { get; } = [];

    public SimulatedProcess Process => loop.Outside;

    public Link Link(string from, string to)
    {
        if (!_links.TryGetValue((from, to), out var link))
            _links[(from, to)] = link = new Link(HostOf(from), HostOf(to), _chance);
        return link;
    }

    /// <summary>Cuts all links between two groups of hosts, in both directions.</summary>
    public void Partition(IReadOnlyCollection<string> left, IReadOnlyCollection<string> right)
    {
        foreach (var (one, other) in left.SelectMany(one => right.Select(other => (one, other))))
            Link(one, other).IsCut = Link(other, one).IsCut = true;
    }

    public void HealAll()
    {
        foreach (var link in _links.Values)
            link.IsCut = false;
    }

    /// <summary>The host's process has died, so its kernel closes its connections and refuses new ones.</summary>
    public void Kill(string host)
    {
        HostOf(host).Listeners.Clear();
        foreach (var connection in _connections.ToArray())
            connection.Close(host);
    }

    /// <summary>The host goes silent without notifying its peers.</summary>
    public void PowerOff(string host)
    {
        HostOf(host).HasPower = false;
        HostOf(host).Listeners.Clear();
        foreach (var connection in _connections)
            connection.Forget(host);
    }

    public void PowerOn(string host) => HostOf(host).HasPower = true;

    /// <summary>
    /// Breaks the connections between two hosts. The dialling side sees it at once and may reconnect. The frames in
    /// flight arrive later, possibly after the first frames of the new connection.
    /// </summary>
    public void BreakWithLateFrames(string one, string other, TimeSpan lateness)
    {
        foreach (var connection in _connections.Where(c => Joins(c, one, other) || Joins(c, other, one)).ToArray())
            connection.BreakWithLateFrames(lateness);
    }

    internal void Listen(SimulatedTransport transport)
    {
        if (!HostOf(transport.Host).Listeners.TryAdd(transport.Address.Port!.Value, transport))
            throw new InvalidOperationException($"{transport.Address} is in use.");
    }

    internal void Forget(SimulatedTransport transport)
    {
        var listeners = HostOf(transport.Host).Listeners;
        if (listeners.GetValueOrDefault(transport.Address.Port!.Value) == transport)
            listeners.Remove(transport.Address.Port!.Value);
    }

    internal Task<AssociationHandle> Dial(SimulatedTransport from, Address to)
    {
        var answer = new TaskCompletionSource<AssociationHandle>();
        void Fail(string why) => from.Process.Execute(() =>
            answer.TrySetException(new InvalidAssociationException($"{from.Host} cannot connect to {to}: {why}")));
        void Ask(TimeSpan pause)
        {
            if (answer.Task.IsCompleted)
                return;
            if (Link(from.Host, to.Host).DrawDelay() is { } there && Link(to.Host, from.Host).DrawDelay() is { } back)
                After(there + back, () => Answer(from, to, answer, Fail));
            else
                After(pause, () => Ask(pause * 2));
        }

        Ask(FirstDialPause);
        After(from.DialTimeout, () => Fail("nobody answers"));
        return answer.Task;
    }

    internal IEnumerable<SimulatedConnection.End> EndsOf(SimulatedTransport transport) =>
        _connections.SelectMany(c => new[] { c.Dialler, c.Dialled }).Where(e => e.Transport == transport && !e.IsClosed);

    internal void Ended(SimulatedConnection connection)
    {
        if (connection is not { Dialler.IsClosed: true, Dialled.IsClosed: true } || !_connections.Remove(connection))
            return;
        // Like the real transport, a node closes all its connections to one actor system together.
        foreach (var end in new[] { connection.Dialler, connection.Dialled }.Where(e => e is { HasHandshake: true, IsAborted: false }))
        {
            foreach (var other in EndsOf(end.Transport).Where(e => e.There == end.There && e.HasHandshake).ToList())
                new VirtualTimer(end.Transport.Process, other.Abort).Change(NodeTransport.CloseGrace, TimeSpan.Zero);
        }
    }

    private void Answer(SimulatedTransport from, Address to, TaskCompletionSource<AssociationHandle> answer, Action<string> fail)
    {
        if (answer.Task.IsCompleted || from.Process.IsDead)
            return;
        if (!HostOf(to.Host).Listeners.TryGetValue(to.Port ?? 0, out var listener) || !listener.IsListening)
        {
            fail("the connection is refused");
            return;
        }

        var connection = new SimulatedConnection(this, from, FirstFreePort + _connectionCount++, listener);
        _connections.Add(connection);
        listener.Process.Execute(() => listener.Accept(connection.Dialled));
        from.Process.Execute(() =>
        {
            if (!answer.TrySetResult(connection.Dialler))
                connection.Dialler.Fail();
        });
    }

    private void After(TimeSpan delay, Action action) => new VirtualTimer(Process, action).Change(delay, TimeSpan.Zero);

    private static bool Joins(SimulatedConnection connection, string from, string to) =>
        connection.Dialler.Transport.Host == from && connection.Dialled.Transport.Host == to;

    private Host HostOf(string name)
    {
        if (!_hosts.TryGetValue(name, out var host))
            _hosts[name] = host = new Host();
        return host;
    }
}
