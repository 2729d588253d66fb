using AkkaHa.Api.SignIn;
using AkkaHa.Devices;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node;
using AkkaHa.Node.Diagnostics;
using AkkaHa.Node.Settings;
using AkkaHa.Protocol.Operator;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AkkaHa.Api;

/// <summary>
/// Serves a node's API. It starts after the node has attended to its guests. If it cannot start, the node keeps running
/// without it.
/// </summary>
public sealed class ApiService : BackgroundService
{
    private static readonly TimeSpan MaxStartDelay = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly NodeSettings _settings;
    private readonly NodeGateway _node;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly TaskCompletionSource _answering = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Creates the service for the node that <c>AddAkkaHa</c> has added to the host.</summary>
    public ApiService(IServiceProvider services)
        : this(
            services.GetRequiredService<NodeSettings>(), services.GetRequiredService<NodeGateway>(),
            services.GetRequiredService<TimeProvider>(), services.GetRequiredService<ILoggerFactory>())
    {
    }

    internal ApiService(NodeSettings settings, NodeGateway node, TimeProvider time, ILoggerFactory loggers)
    {
        (_settings, _node, _time) = (settings, node, time);
        _log = node.RecentLog.Beside(loggers, time).CreateLogger<ApiService>();
    }

    /// <summary>Completes once the node answers commands, on each listener that can be served.</summary>
    internal Task Answering => _answering.Task;

    /// <inheritdoc />
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var api = _settings.Api;
        var peers = new LiveList<PeerSettings>(() => (_node.Reloaded ?? _settings).Nodes.Values);
        try
        {
            var site = api is { Certificate: { } files, Listen: not null }
                ? new SiteCertificate(files, _log.Warn)
                : null;
            _ = site?.FollowAsync(_time, stoppingToken);
            await WaitForGuests(stoppingToken).ConfigureAwait(false);
            var gateway = new Gateway(_node.AskAsync, _node.Record, _time)
            {
                Log = _log,
                AccessList = _node.Access,
                Canaries = new(() => _node.Reloaded ?? _settings, _time),
            };
            await using var local = api.Socket is not { } path ? null
                : await Serve(path, "socket", () => ApiServer.OnSocket(
                    path, api.Group, UserFile.RoleOf(api.GroupRole) ?? Role.Operator, gateway, _time, stoppingToken))
                    .ConfigureAwait(false);
            await using var network = api.Listen is not { } endpoint || _settings.Tls is not { } certificate ? null
                : await Serve(endpoint.ToString(), "listen", () => ApiServer.OnNetwork(
                    endpoint, certificate, api.Users, peers, gateway, _time, stoppingToken, site))
                    .ConfigureAwait(false);
            _answering.SetResult();
            await Task.Delay(Timeout.InfiniteTimeSpan, _time, stoppingToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The node stopped before its API started.
        }
    }

    private async Task<ApiServer?> Serve(string address, string setting, Func<Task<ApiServer>> start)
    {
        try
        {
            return await start().ConfigureAwait(false);
        }
        // No failure may stop the node: the guests need the node, and the node does not need its API.
        catch (Exception e) when (e is not (OutOfMemoryException or OperationCanceledException))
        {
            _log.LogError(
                "{Node} cannot serve its API on {Address}: {Reason}. Guests are not affected. "
                + "Fix this or change akkaha.api.{Setting}, then restart the daemon.",
                _settings.Node, address, e.Message.TrimEnd('.'), setting);
            return null;
        }
    }

    /// <summary>
    /// Waits until a CRM answers, because starting the API takes CPU time from guests that wait for a lease or a start.
    /// The wait is limited: a cluster without a CRM has no such guests.
    /// </summary>
    private async Task WaitForGuests(CancellationToken stop)
    {
        await _node.OpenAsync(stop).ConfigureAwait(false);
        var began = _time.GetTimestamp();
        while (_time.GetElapsedTime(began) < MaxStartDelay)
        {
            try
            {
                var status = await _node.AskAsync(StatusRequest.Instance, MaxStartDelay, stop).ConfigureAwait(false);
                if (status is StatusReply { IsStale: false })
                    return;
            }
            catch (TimeoutException)
            {
                return;
            }

            await Task.Delay(PollInterval, _time, stop).ConfigureAwait(false);
        }
    }
}
