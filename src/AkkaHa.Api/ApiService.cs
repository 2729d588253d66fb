using AkkaHa.Api.SignIn;
using AkkaHa.Node;
using AkkaHa.Node.Diagnostics;
using AkkaHa.Node.Reload;
using AkkaHa.Node.Settings;
using AkkaHa.Protocol.Operator;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AkkaHa.Api;

/// <summary>
/// Serves the API of a node beside it. It begins once the guests are cared for, and a node goes on without it where it cannot be served.
/// </summary>
/// <param name="settings">The node's configuration.</param>
/// <param name="node">The way to the node.</param>
/// <param name="time">The clock.</param>
public sealed class ApiService(NodeSettings settings, NodeGateway node, TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan GuestsFirst = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private readonly ILogger _log = NodeLog.StandardError;

    /// <summary>Creates a service that logs to its host's loggers instead of the console.</summary>
    public ApiService(NodeSettings settings, NodeGateway node, TimeProvider time, ILoggerFactory loggers)
        : this(settings, node, time) => _log = loggers.CreateLogger<ApiService>();

    /// <inheritdoc />
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var (api, gateway) = (settings.Api, new Gateway(node.AskAsync, node.Record) { Log = _log });
        var peers = new LiveList<PeerSettings>(() => (node.Reloaded ?? settings).Nodes.Values);
        if (api is { Socket: null, Listen: null })
            return;
        try
        {
            await WaitForGuests(stoppingToken).ConfigureAwait(false);
            await using var local = api.Socket is not { } path ? null
                : await Serve(path, "socket", () => ApiServer.OnSocket(path, api.Group, UserFile.RoleOf(api.GroupRole) ?? Role.Operator, gateway, time, stoppingToken)).ConfigureAwait(false);
            await using var network = api.Listen is not { } endpoint || settings.Tls is not { } certificate ? null
                : await Serve(endpoint.ToString(), "listen", () => ApiServer.OnNetwork(endpoint, certificate, api.Users, peers, gateway, time, stoppingToken)).ConfigureAwait(false);
            await Task.Delay(Timeout.InfiniteTimeSpan, time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The node ended before its API began.
        }
    }

    private async Task<ApiServer?> Serve(string place, string setting, Func<Task<ApiServer>> start)
    {
        try
        {
            return await start().ConfigureAwait(false);
        }
        // Whatever it is: the guests need the node, and the node does not need its API.
        catch (Exception e) when (e is not (OutOfMemoryException or OperationCanceledException))
        {
            _log.LogError(
                "{Node} cannot serve its API on {Address}: {Reason}. Guests are not affected. "
                + "Fix this or change akkaha.api.{Setting}, then restart the daemon.",
                settings.Node, place, e.Message.TrimEnd('.'), setting);
            return null;
        }
    }

    /// <summary>To begin takes processor time, which guests that wait for a lease or for their start need more. A cluster without a CRM has none to wait for.</summary>
    private async Task WaitForGuests(CancellationToken stop)
    {
        await node.OpenAsync(stop).ConfigureAwait(false);
        var began = time.GetTimestamp();
        while (time.GetElapsedTime(began) < GuestsFirst)
        {
            try
            {
                if (await node.AskAsync(StatusRequest.Instance, GuestsFirst, stop).ConfigureAwait(false) is ClusterStatus { IsStale: false })
                    return;
            }
            catch (TimeoutException)
            {
                return;
            }

            await Task.Delay(Pause, time, stop).ConfigureAwait(false);
        }
    }
}
