using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>Where a node is probed.</summary>
/// <param name="Host">The address or name that its remoting listens on.</param>
/// <param name="Port">The UDP port, which has the same number as its remoting port.</param>
internal sealed record ProbeAddress(string Host, int Port);

/// <summary>The settings of a <see cref="NodeProbe"/>.</summary>
/// <param name="Self">This node.</param>
/// <param name="Peers">The others.</param>
/// <param name="Interval">The interval between probes while an answer is missing; see <see cref="ProbePace"/>.</param>
/// <param name="SilentAfter">A node is unreachable after this long without an answer.</param>
internal sealed record NodeProbeSettings(
    ProbeAddress Self, IReadOnlyDictionary<NodeName, ProbeAddress> Peers, TimeSpan Interval, TimeSpan SilentAfter);

/// <summary>Probes every other node over a single cluster link. <see cref="LinkMonitor"/> handles two links.</summary>
internal sealed class NodeProbe : ILinkWitness, IAsyncDisposable
{
    // The minimum interval between attempts to resolve names and reopen the socket.
    private static readonly TimeSpan RepairInterval = TimeSpan.FromSeconds(1);

    private readonly TimeProvider _time;
    private readonly ulong _nonce;
    private readonly ConcurrentDictionary<NodeName, IPEndPoint> _endpoints = new();
    private readonly ConcurrentDictionary<IPEndPoint, long> _answeredAt = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly ProbePace _pace;
    private readonly long _started;
    private volatile NodeProbeSettings _settings;
    private LinkProbe? _probe;
    private Task _running = Task.CompletedTask;

    private NodeProbe(NodeProbeSettings settings, TimeProvider time, ulong nonce)
    {
        _settings = settings;
        _time = time;
        _nonce = nonce;
        _pace = new ProbePace(settings.Interval, settings.SilentAfter);
        _started = time.GetTimestamp();
    }

    private TimeSpan Now => _time.GetElapsedTime(_started);

    /// <summary>Starts probing. A node that cannot be probed is reported as unreachable, never as an error.</summary>
    /// <param name="settings">The nodes and intervals.</param>
    /// <param name="time">The clock.</param>
    /// <param name="nonce">An unguessable number, so that only the recipient of a probe can answer it.</param>
    public static NodeProbe Start(NodeProbeSettings settings, TimeProvider time, ulong nonce)
    {
        var probe = new NodeProbe(settings, time, nonce);
        probe._running = probe.RunAsync();
        return probe;
    }

    /// <summary>Probes these nodes from now on.</summary>
    public void SetPeers(IReadOnlyDictionary<NodeName, ProbeAddress> peers)
    {
        _settings = _settings with { Peers = peers };
        foreach (var removed in _endpoints.Keys.Except(peers.Keys))
            _endpoints.TryRemove(removed, out _);
    }

    /// <inheritdoc />
    public bool Answers(NodeName node) =>
        _endpoints.TryGetValue(node, out var endpoint)
        && _answeredAt.TryGetValue(endpoint, out var at)
        && _time.GetElapsedTime(at) < _settings.SilentAfter;

    /// <inheritdoc />
    public bool IsMissing(NodeName node) => AnsweredAt(node) is { } at && Now - at >= _pace.MissingAfter;

    /// <inheritdoc />
    public bool IsDegraded(NodeName node) =>
        Answers(node) && _endpoints.TryGetValue(node, out var endpoint)
        && _probe?.Grades.Of(endpoint) == LinkGrade.Degraded;

    /// <inheritdoc />
    public TimeSpan DelayOf(NodeName node) =>
        Answers(node) && _endpoints.TryGetValue(node, out var endpoint) && _probe is { } probe
            ? probe.Grades.DelayOf(endpoint)
            : TimeSpan.Zero;

    /// <summary>Stops probing.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        _probe?.Dispose();
        _stop.Dispose();
    }

    internal IEnumerable<Problem> ProblemsOf(NodeName self) =>
        _endpoints.OrderBy(peer => peer.Key).Where(peer => Answers(peer.Key))
            .Select(peer => _probe?.Grades.ProblemOf(peer.Value, self, peer.Key, "link", Now)).OfType<Problem>();

    private async Task RunAsync()
    {
        long? repairedAt = null;
        try
        {
            while (true)
            {
                if (repairedAt is not { } last || _time.GetElapsedTime(last) >= RepairInterval)
                {
                    await RepairAsync().ConfigureAwait(false);
                    repairedAt = _time.GetTimestamp();
                }

                foreach (var endpoint in _endpoints.Values)
                    _probe?.Ask(endpoint);
                var pause = _pace.Next(Now, _settings.Peers.Keys.Select(AnsweredAt));
                await Task.Delay(pause, _time, _stop.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // Disposed.
        }
    }

    private TimeSpan? AnsweredAt(NodeName node) =>
        _endpoints.TryGetValue(node, out var endpoint) && _answeredAt.TryGetValue(endpoint, out var at)
            ? _time.GetElapsedTime(_started, at)
            : null;

    private async Task RepairAsync()
    {
        if (_probe is null && await ResolveAsync(_settings.Self).ConfigureAwait(false) is { } own)
            _probe = new LinkProbe(
                own.Address, own.Port, _nonce, () => Now, from => _answeredAt[from] = _time.GetTimestamp())
            {
                IsBoundToInterface = false,
            };
        _probe?.EnsureOpen();
        foreach (var (node, address) in _settings.Peers)
        {
            if (!_endpoints.ContainsKey(node) && await ResolveAsync(address).ConfigureAwait(false) is { } endpoint)
                _endpoints[node] = endpoint;
        }
    }

    private async Task<IPEndPoint?> ResolveAsync(ProbeAddress address)
    {
        try
        {
            return new(await NodeAddresses.ResolveAsync(address.Host, _stop.Token).ConfigureAwait(false), address.Port);
        }
        catch (SocketException)
        {
            return null;
        }
    }
}
