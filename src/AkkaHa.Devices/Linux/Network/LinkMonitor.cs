using System.Net;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>
/// Keeps nodes reachable while either of two links works. It probes both links to every node. If the second is
/// the better one, a route sends the connections to the node's first address over it. Addresses do not change, so they
/// survive and remoting is unaffected.
/// </summary>
/// <remarks>Needs <c>ip</c> from iproute2, and root or CAP_NET_ADMIN and CAP_NET_RAW.</remarks>
internal sealed class LinkMonitor : ILinkWitness, IAsyncDisposable
{
    private static readonly TimeSpan RepairInterval = TimeSpan.FromSeconds(1);

    private readonly HostRoutes _routes;
    private readonly TimeProvider _time;
    private readonly Action<string> _report;
    private readonly Lock _state = new();
    private readonly SortedDictionary<NodeName, LinkHealth> _health = [];
    private readonly SortedDictionary<NodeName, (bool First, bool Second)> _reported = [];
    private readonly Dictionary<NodeName, string?> _reportedFaults = [];
    private readonly LinkProbe[] _probes;
    private readonly CancellationTokenSource _stop = new();
    private readonly long _origin;
    private readonly ProbePace _pace;
    private volatile LinkSettings _settings;
    private IReadOnlyDictionary<NodeName, LinkPair>? _nextPeers;
    private string? _lastProblem;
    private Task _running = Task.CompletedTask;

    private LinkMonitor(LinkSettings settings, IToolRunner tools, TimeProvider time, ulong nonce, Action<string> tell)
    {
        _settings = settings;
        _routes = new HostRoutes(tools, settings.Port);
        _time = time;
        _report = tell;
        _origin = time.GetTimestamp();
        _pace = new ProbePace(settings.ProbeInterval, settings.LinkTimeout);
        foreach (var peer in settings.Peers.Keys)
            _health[peer] = new LinkHealth(Now, LinkChoice.First);
        _probes =
        [
            new LinkProbe(settings.Self.First, settings.Port, nonce, () => Now, from => Answered(from, isFirst: true)),
            new LinkProbe(settings.Self.Second, settings.Port, nonce, () => Now, from => Answered(from, isFirst: false))
            {
                OnRequest = from => Update(from, isFirst: false, health => health.WithRequest(Now)),
            },
        ];
    }

    private TimeSpan Now => _time.GetElapsedTime(_origin);

    /// <summary>Removes the routes of an earlier daemon, and starts probing.</summary>
    /// <param name="settings">The links.</param>
    /// <param name="tools">Runs <c>ip</c>.</param>
    /// <param name="time">The clock.</param>
    /// <param name="nonce">A number that is unique to this process.</param>
    /// <param name="tell">Receives messages for the operator.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="InvalidOperationException"><c>ip</c> or the permission to change routes is missing.</exception>
    public static async Task<LinkMonitor> StartAsync(
        LinkSettings settings, IToolRunner tools, TimeProvider time, ulong nonce, Action<string> tell,
        CancellationToken cancellationToken = default)
    {
        var monitor = new LinkMonitor(settings, tools, time, nonce, tell);
        var problem = await monitor._routes.ClearAsync(settings.Self.First, cancellationToken).ConfigureAwait(false)
            ?? await monitor._routes.UnpinAsync(settings.Peers.Values, cancellationToken).ConfigureAwait(false)
            ?? await monitor._routes.PinAsync(settings.Self, cancellationToken).ConfigureAwait(false);
        if (problem is not null)
            throw new InvalidOperationException(
                $"The second link cannot be used: {problem}. It requires 'ip' from iproute2 and permission to change "
                + "routes (root, or CAP_NET_ADMIN and CAP_NET_RAW). "
                + "To use a single link, remove second-address from the nodes.");
        monitor._running = monitor.RunAsync();
        return monitor;
    }

    /// <summary>Probes these nodes from the next round on.</summary>
    public void SetPeers(IReadOnlyDictionary<NodeName, LinkPair> peers) => Volatile.Write(ref _nextPeers, peers);

    /// <inheritdoc />
    public bool Answers(NodeName node)
    {
        lock (_state)
            return _health.TryGetValue(node, out var health) && health.Up(Now, _settings.SilentAfter) is not (false, false);
    }

    /// <inheritdoc />
    public bool IsMissing(NodeName node)
    {
        lock (_state)
            return _health.TryGetValue(node, out var health)
                && (health.FirstAnsweredAt ?? health.SecondAnsweredAt) is not null
                && health.Up(Now, _pace.MissingAfter) is (false, false);
    }

    /// <inheritdoc />
    public bool IsDegraded(NodeName node)
    {
        lock (_state)
            return _health.GetValueOrDefault(node)?.Best(Now, _settings.SilentAfter) == LinkGrade.Degraded;
    }

    /// <inheritdoc />
    public TimeSpan DelayOf(NodeName node)
    {
        lock (_state)
        {
            if (!Answers(node))
                return TimeSpan.Zero;
            var pair = _settings.Peers[node];
            return _health[node].Choice == LinkChoice.First
                ? _probes[0].Grades.DelayOf(PortOf(pair.First))
                : _probes[1].Grades.DelayOf(PortOf(pair.Second));
        }
    }

    /// <summary>Stops probing and removes the routes.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        foreach (var probe in _probes)
            probe.Dispose();
        await _routes.ClearAsync(_settings.Self.First, CancellationToken.None).ConfigureAwait(false);
        _stop.Dispose();
    }

    internal List<Problem> ProblemsOf(NodeName self)
    {
        List<Problem?> problems = [];
        lock (_state)
        {
            foreach (var (peer, health) in _health)
            {
                var (up, pair) = (health.Up(Now, _settings.SilentAfter), _settings.Peers[peer]);
                if (up.First)
                    problems.Add(_probes[0].Grades.ProblemOf(PortOf(pair.First), self, peer, "first link", Now));
                if (up.Second)
                    problems.Add(_probes[1].Grades.ProblemOf(PortOf(pair.Second), self, peer, "second link", Now));
                if (up.First == up.Second)
                    continue;
                var text = $"the {(up.First ? "second" : "first")} link {FrameSizes.Between(self, peer)} is down";
                problems.Add(new(ProblemKinds.LinkDown, peer.Value, text) { Node = self });
            }
        }

        return [.. problems.OfType<Problem>()];
    }

    private IPEndPoint PortOf(IPAddress address) => new(address, _settings.Port);

    private void Answered(IPEndPoint from, bool isFirst)
    {
        var grade = _probes[isFirst ? 0 : 1].Grades.Of(from);
        Update(from.Address, isFirst, health => health.WithAnswer(isFirst, Now, _settings.LinkTimeout, grade));
    }

    private void Update(IPAddress from, bool isFirst, Func<LinkHealth, LinkHealth> change)
    {
        foreach (var (peer, pair) in _settings.Peers)
        {
            if (!(isFirst ? pair.First : pair.Second).Equals(from))
                continue;
            lock (_state)
            {
                if (_health.TryGetValue(peer, out var health))
                    _health[peer] = change(health);
            }

            return;
        }
    }

    private async Task RunAsync()
    {
        TimeSpan? opened = null;
        try
        {
            while (true)
            {
                if (Interlocked.Exchange(ref _nextPeers, null) is { } peers)
                    await ChangePeersAsync(peers).ConfigureAwait(false);
                if (opened is not { } last || Now - last >= RepairInterval)
                {
                    Open();
                    await ForgetLostRoutesAsync().ConfigureAwait(false);
                    opened = Now;
                }

                foreach (var pair in _settings.Peers.Values)
                {
                    _probes[0].Ask(PortOf(pair.First));
                    _probes[1].Ask(PortOf(pair.Second));
                }

                foreach (var peer in _settings.Peers.Keys)
                    await CheckLinksAsync(peer).ConfigureAwait(false);
                await Task.Delay(NextPause(), _time, _stop.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // Disposed.
        }
    }

    private async Task ChangePeersAsync(IReadOnlyDictionary<NodeName, LinkPair> peers)
    {
        var removed = _settings.Peers.Except(peers).ToList();
        lock (_state)
        {
            removed.ForEach(peer => _health.Remove(peer.Key));
            foreach (var peer in peers.Keys)
                _health.TryAdd(peer, new LinkHealth(Now, LinkChoice.First));
            _settings = _settings with { Peers = peers };
        }

        foreach (var (_, pair) in removed)
            await _routes.RouteOverFirstAsync(pair, _stop.Token).ConfigureAwait(false);
    }

    private TimeSpan NextPause()
    {
        lock (_state)
            return _pace.Next(
                Now, _health.Values.SelectMany<LinkHealth, TimeSpan?>(health => [health.FirstAnsweredAt, health.SecondAnsweredAt]));
    }

    private void Open()
    {
        foreach (var probe in _probes)
            probe.EnsureOpen();
        var problem = string.Join("; ", _probes.Select(p => p.Problem).OfType<string>());
        ReportProblem(problem);
    }

    /// <summary>
    /// The kernel drops a route when its interface goes down, even briefly, and a network manager may drop the rules.
    /// Traffic then uses the first link until the next check restores them.
    /// </summary>
    private async Task ForgetLostRoutesAsync()
    {
        List<NodeName> rerouted;
        lock (_state)
            rerouted = [.. _health.Where(peer => peer.Value.Choice == LinkChoice.Second).Select(peer => peer.Key)];
        if (rerouted.Count == 0)
            return;
        var present = await _routes.ListDestinationsAsync(_settings.Self.First, _stop.Token).ConfigureAwait(false);
        foreach (var peer in rerouted.Where(peer => !present.Contains(_settings.Peers[peer].First)))
        {
            _report($"The route to {peer} over the second link is gone.");
            lock (_state)
                _health[peer] = _health[peer] with { Choice = LinkChoice.First };
        }
    }

    private async Task CheckLinksAsync(NodeName peer)
    {
        var pair = _settings.Peers[peer];
        LinkHealth before, after;
        (bool First, bool Second) up;
        lock (_state)
        {
            before = _health[peer];
            after = before.Decide(Now, _settings);
            up = after.Up(Now, _settings.LinkTimeout);
        }

        if (after.RequestsSecond(Now, _settings.LinkTimeout))
            _probes[1].RequestUse(PortOf(pair.Second));
        if (Now - after.Since >= _settings.LinkTimeout && (!_reported.TryGetValue(peer, out var reported) || reported != up))
        {
            var isNews = _reported.ContainsKey(peer) || up != (true, true);
            _reported[peer] = up;
            if (isNews)
                _report(Sentence(peer, up));
        }

        ReportFaultOfFirstLink(peer, PortOf(pair.First));
        if (after.Choice == before.Choice)
            return;
        var problem = after.Choice == LinkChoice.Second
            ? await _routes.RouteOverSecondAsync(_settings.Self, pair, _stop.Token).ConfigureAwait(false)
            : await _routes.RouteOverFirstAsync(pair, _stop.Token).ConfigureAwait(false);
        if (problem is not null)
        {
            // The choice is not stored, so the next check retries.
            ReportProblem(
                $"cannot route traffic to {peer} over the {(after.Choice == LinkChoice.Second ? "second" : "first")} "
                + $"link: {problem}");
            return;
        }

        lock (_state)
            _health[peer] = _health[peer] with { Choice = after.Choice };
        _report($"Traffic to {peer} now uses the {(after.Choice == LinkChoice.Second ? "second" : "first")} link.");
    }

    // Apart from the change of route, which the peer may have requested before this node saw the fault.
    private void ReportFaultOfFirstLink(NodeName peer, IPEndPoint address)
    {
        var grades = _probes[0].Grades;
        var fault = (grades.Of(address), grades.Sizes.LostSize(address)) switch
        {
            (LinkGrade.Degraded, _) => "is slow or loses frames",
            (_, { } mtu) => FormattableString.Invariant($"loses frames of its MTU, {mtu} bytes"),
            _ => null,
        };
        if (fault is not null && fault != _reportedFaults.GetValueOrDefault(peer))
            _report($"The first link to {peer} {fault}.");
        _reportedFaults[peer] = fault;
    }

    private static string Sentence(NodeName peer, (bool First, bool Second) up) => up switch
    {
        (true, true) => $"Both links to {peer} are up.",
        (false, true) => $"The first link to {peer} is down; the second is up.",
        (true, false) => $"The second link to {peer} is down: if the first also fails, {peer} becomes unreachable.",
        (false, false) => $"Both links to {peer} are down.",
    };

    private void ReportProblem(string problem)
    {
        if (problem != _lastProblem && problem.Length > 0)
            _report($"Cluster links: {problem}.");
        _lastProblem = problem;
    }
}
