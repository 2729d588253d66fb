using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Linux.Security;

namespace AkkaHa.Devices.Host.Rehearsals;

/// <summary>Carries an NBD export, which is decrypted data, from one node to another inside mutual TLS.</summary>
internal sealed class DiskTunnel(MutualTls tls, Workspace workspace)
{
    // Firewalls admit this range for migrations. libvirt uses it from the bottom.
    private const int FirstPort = 49152;
    private const int LastPort = 49215;

    /// <summary>Serves a Unix socket to other nodes until the workspace ends. Returns the port.</summary>
    public int Serve(IPAddress address, string socketPath)
    {
        for (var port = LastPort; ; port--)
        {
            try
            {
                return Listen(new(address, port), peer => ServeAsync(peer, socketPath));
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse && port > FirstPort)
            {
                // A migration has it.
            }
        }
    }

    /// <summary>
    /// Offers another node's export to one local process, and returns the loopback port. AppArmor would not let QEMU
    /// open a Unix socket.
    /// </summary>
    public int Offer(DiskExport export, Func<int?> process) => Listen(
        new(IPAddress.Loopback, 0), peer =>
            IsOf(process(), peer.Socket) ? ForwardAsync(peer, export) : Task.CompletedTask);

    private static bool IsOf(int? process, Socket accepted) =>
        (process, accepted.RemoteEndPoint, accepted.LocalEndPoint) is ({ } id, IPEndPoint from, IPEndPoint to)
        && from.Address.Equals(to.Address)
        && ProcessSockets.OutgoingConnections(id).Any(own => (own.LocalPort, own.RemotePort) == (from.Port, to.Port));

    private int Listen(IPEndPoint address, Func<NetworkStream, Task> handle)
    {
        var listener = new TcpListener(address);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        _ = AcceptAsync();
        return port;

        async Task AcceptAsync()
        {
            using (listener)
            {
                while (true)
                    _ = HandleAsync(await listener.AcceptSocketAsync(workspace.Ended).ConfigureAwait(false));
            }
        }

        async Task HandleAsync(Socket accepted)
        {
            using var peer = new NetworkStream(accepted, ownsSocket: true);
            accepted.NoDelay = true;
            // Whoever can reach the port must not be able to disturb the job.
            await handle(peer).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ServeAsync(NetworkStream peer, string socketPath)
    {
        using var node = await tls.AcceptAsync(peer, workspace.Ended).ConfigureAwait(false);
        using var revocation = tls.Watch(node, peer.Dispose);
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(socketPath), workspace.Ended).ConfigureAwait(false);
        using var server = new NetworkStream(socket);
        await ServerClosesFirstAsync(node, server).ConfigureAwait(false);
    }

    private async Task ForwardAsync(NetworkStream qemu, DiskExport export)
    {
        try
        {
            using var connection = new TcpClient { NoDelay = true };
            await connection.ConnectAsync(export.Host, export.Port, workspace.Ended).ConfigureAwait(false);
            using var node = await tls.ConnectAsync(connection.GetStream(), export.Host, workspace.Ended)
                .ConfigureAwait(false);
            using var revocation = tls.Watch(node, connection.Dispose);
            if (await ServerClosesFirstAsync(qemu, node).ConfigureAwait(false))
                workspace.End($"{export.Host} has ended the export of the disks");
        }
        catch (Exception e) when (e is SocketException or IOException or AuthenticationException)
        {
            workspace.End($"the disks cannot be read from {export.Host}, port {export.Port}: {e.Message}");
        }
    }

    /// <summary>Copies in both directions until one side closes.</summary>
    private async Task<bool> ServerClosesFirstAsync(Stream client, Stream server)
    {
        var (requests, replies) =
            (client.CopyToAsync(server, workspace.Ended), server.CopyToAsync(client, workspace.Ended));
        await Task.WhenAny(requests, replies).ConfigureAwait(false);
        // A client that says goodbye makes the server close too, so it gets a moment.
        await Task.WhenAny(requests, workspace.PauseAsync(TimeSpan.FromSeconds(1))).ConfigureAwait(false);
        return !requests.IsCompletedSuccessfully;
    }
}
