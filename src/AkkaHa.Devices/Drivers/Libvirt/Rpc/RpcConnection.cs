using System.Net.Sockets;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Drivers.Libvirt.Rpc;

/// <summary>One open connection to libvirt. Every failure is an <see cref="IOException"/>, and ends it.</summary>
internal sealed class RpcConnection : IDisposable
{
    // Values of remote_auth_type.
    private const int NoAuthentication = 0;
    private const int Polkit = 2;

    private readonly NetworkStream _stream;

    private RpcConnection(Socket socket) => _stream = new NetworkStream(socket, ownsSocket: true);

    public static async Task<RpcConnection> OpenAsync(LibvirtAddress address, CancellationToken cancellationToken)
    {
        var connection = new RpcConnection(await ConnectAsync(address.Socket(), cancellationToken).ConfigureAwait(false));
        try
        {
            await connection.AuthenticateAsync(cancellationToken).ConfigureAwait(false);
            var open = new XdrWriter().Optional(address.Name).Int(0);
            await connection.RequireAsync(Procedure.Open, open.ToArray(), cancellationToken).ConfigureAwait(false);
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    public async Task<RpcMessage> CallAsync(Procedure procedure, byte[] arguments, CancellationToken cancellationToken)
    {
        await SendAsync(procedure, arguments, cancellationToken).ConfigureAwait(false);
        var reply = await ReceiveAsync(cancellationToken).ConfigureAwait(false);
        return reply.IsReply && reply.IsOf(procedure) ? reply : throw new IOException("it has answered another call");
    }

    public ValueTask SendAsync(Procedure procedure, byte[] arguments, CancellationToken cancellationToken) =>
        _stream.WriteAsync(RpcMessage.Call(procedure, arguments), cancellationToken);

    public Task<RpcMessage> ReceiveAsync(CancellationToken cancellationToken) =>
        RpcMessage.ReadAsync(_stream, cancellationToken);

    public void Dispose() => _stream.Dispose();

    private static async Task<Socket> ConnectAsync(string path, CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken).ConfigureAwait(false);
            return socket;
        }
        catch (Exception e)
        {
            socket.Dispose();
            if (e is not (SocketException or ArgumentException))
                throw;
            var reason = File.Exists(path) ? e.Message : "it does not exist";
            throw new IOException($"failed to connect to the socket {path}: {reason}", e);
        }
    }

    // Where polkit is configured, libvirt exempts root.
    private async Task AuthenticateAsync(CancellationToken cancellationToken)
    {
        var offer = await RequireAsync(Procedure.ListAuthentications, [], cancellationToken).ConfigureAwait(false);
        var methods = offer.List(method => method.Int());
        if (methods.Count == 0 || methods.Contains(NoAuthentication))
            return;
        if (!methods.Contains(Polkit))
        {
            throw new IOException(
                "its socket asks for SASL, which AkkaHa does not support; set auth_unix_rw = \"polkit\" in "
                + "libvirtd.conf or virtqemud.conf");
        }

        await RequireAsync(Procedure.AuthenticateWithPolkit, [], cancellationToken).ConfigureAwait(false);
    }

    private async Task<XdrReader> RequireAsync(Procedure procedure, byte[] arguments, CancellationToken stop)
    {
        var reply = await CallAsync(procedure, arguments, stop).ConfigureAwait(false);
        return reply.IsError ? throw new IOException(reply.Error().Text) : new XdrReader(reply.Body);
    }
}
