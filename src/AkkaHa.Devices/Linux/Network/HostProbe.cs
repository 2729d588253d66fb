using System.Net;
using System.Net.Sockets;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>
/// Connects to the port of a node's daemon. The kernel accepts or refuses the connection, so it answers even if the
/// daemon is down. Firewalls allow that port, but may block a ping.
/// </summary>
/// <param name="nodes">Where each node listens.</param>
/// <param name="time">The clock.</param>
internal sealed class HostProbe(ILookup<NodeName, ProbeAddress> nodes, TimeProvider time) : IHostProbe
{
    private static readonly TimeSpan DnsTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan BlockedAfter = TimeSpan.FromSeconds(5);

    /// <inheritdoc />
    public async Task<bool> AnswersAsync(NodeName node, TimeSpan patience, CancellationToken cancellationToken = default) =>
        await ProbeAsync(node, patience, cancellationToken).ConfigureAwait(false) != HostReply.Silent;

    /// <inheritdoc />
    public async Task<HostReply> ProbeAsync(
        NodeName node, TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var probes = nodes[node].Select(target => ConnectAsync(target, timeout, stop.Token));
        var result = HostReply.Silent;
        await foreach (var probe in Task.WhenEach(probes).ConfigureAwait(false))
        {
            var reply = await probe.ConfigureAwait(false);
            if (reply == HostReply.Accepted)
            {
                await stop.CancelAsync().ConfigureAwait(false);
                return reply;
            }

            if (reply == HostReply.Reset)
            {
                // The host may still accept on its other link.
                result = reply;
                stop.CancelAfter(HostAnswers.ShortTimeout);
            }
        }

        return result;
    }

    /// <summary>Whether a connection to another host fails. False if that cannot be tried.</summary>
    public async Task<bool> IsBlockedAsync(ProbeAddress target, CancellationToken stop) =>
        await TryConnectAsync(target, BlockedAfter, stop).ConfigureAwait(false) is HostReply.Silent or HostReply.Reset;

    private async Task<HostReply> ConnectAsync(ProbeAddress target, TimeSpan timeout, CancellationToken stop) =>
        await TryConnectAsync(target, timeout, stop).ConfigureAwait(false) ?? HostReply.Silent;

    private async Task<HostReply?> TryConnectAsync(ProbeAddress target, TimeSpan timeout, CancellationToken stop)
    {
        try
        {
            var address = await NodeAddresses.ResolveAsync(target.Host, stop).WaitAsync(DnsTimeout, time, stop)
                .ConfigureAwait(false);
            // This host's own kernel would answer for nodes that share its network stack, as in a lab.
            if (IPAddress.IsLoopback(address) || Interfaces.With(address) is not null)
                return null;
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(address, target.Port, stop).AsTask().WaitAsync(timeout, time, stop)
                .ConfigureAwait(false);
            return HostReply.Accepted;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode == SocketError.ConnectionRefused ? HostReply.Reset : HostReply.Silent;
        }
        catch (Exception e) when (e is TimeoutException or OperationCanceledException or ArgumentException)
        {
            return HostReply.Silent;
        }
    }
}
