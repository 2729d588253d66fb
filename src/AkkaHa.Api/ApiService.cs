using System.ComponentModel;
using AkkaHa.Api.SignIn;
using AkkaHa.Devices;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node;
using AkkaHa.Node.Diagnostics;
using AkkaHa.Node.Settings;
using AkkaHa.Protocol.Operator;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AkkaHa.Api;

/// <summary>
/// Serves a node's API. It starts after the node has attended to its guests. If it cannot start, the node keeps running
/// without it.
/// </summary>
/// <param name="settings">The node's configuration.</param>
/// <param name="node">The node's gateway.</param>
/// <param name="time">The clock.</param>
[method: EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ApiService(NodeSettings settings, NodeGateway node, TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan MaxStartDelay = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly ILogger _log = NodeLog.StandardError;

    /// <summary>Creates a service that logs to its host's loggers instead of the console.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public ApiService(NodeSettings settings, NodeGateway node, TimeProvider time, ILoggerFactory loggers)
        : this(settings, node, time) => _log = node.RecentLog.Beside(loggers, time).CreateLogger<ApiService>();

    /// <inheritdoc />
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var api = settings.Api;
        var peers = new LiveList<PeerSettings>(() => (node.Reloaded ?? settings).Nodes.Values);
        if (api is { Socket: null, Listen: null })
            return;
        try
        {
            var site = api is { Certificate: { } files, Listen: not null }
                ? new SiteCertificate(files, _log.Warn)
                : null;
            _ = site?.FollowAsync(time, stoppingToken);
            await WaitForGuests(stoppingToken).ConfigureAwait(false);
            var gateway = new Gateway(node.AskAsync, node.Record) { Log = _log, AccessList = node.Access };
            await using var local = api.Socket is not { } path ? null
                : await Serve(path, "socket", () => ApiServer.OnSocket(
                    path, api.Group, UserFile.RoleOf(api.GroupRole) ?? Role.Operator, gateway, time, stoppingToken))
                    .ConfigureAwait(false);
            await using var network = api.Listen is not { } endpoint || settings.Tls is not { } certificate ? null
                : await Serve(endpoint.ToString(), "listen", () => ApiServer.OnNetwork(
                    endpoint, certificate, api.Users, peers, gateway, time, stoppingToken, site))
                    .ConfigureAwait(false);
            await Task.Delay(Timeout.InfiniteTimeSpan, time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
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
                settings.Node, address, e.Message.TrimEnd('.'), setting);
            return null;
        }
    }

    /// <summary>
    /// Waits until a CRM answers, because starting the API takes CPU time from guests that wait for a lease or a start.
    /// The wait is limited: a cluster without a CRM has no such guests.
    /// </summary>
    private async Task WaitForGuests(CancellationToken stop)
    {
        await node.OpenAsync(stop).ConfigureAwait(false);
        var began = time.GetTimestamp();
        while (time.GetElapsedTime(began) < MaxStartDelay)
        {
            try
            {
                var status = await node.AskAsync(StatusRequest.Instance, MaxStartDelay, stop).ConfigureAwait(false);
                if (status is ClusterStatus { IsStale: false })
                    return;
            }
            catch (TimeoutException)
            {
                return;
            }

            await Task.Delay(PollInterval, time, stop).ConfigureAwait(false);
        }
    }
}
