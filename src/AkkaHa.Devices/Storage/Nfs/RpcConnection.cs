using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Storage.Nfs;

/// <summary>ONC RPC over TCP (RFC 5531), as root with AUTH_SYS. It sends nothing after its deadline.</summary>
internal sealed class RpcConnection(IPEndPoint server, TimeSpan deadline, TimeProvider time) : IDisposable
{
    private const uint LastFragment = 0x8000_0000;
    private const int Call = 0;
    private const int Reply = 1;
    private const int RpcVersion = 2;
    private const int AuthNone = 0;
    private const int AuthSys = 1;
    private const int MaxReplyBytes = 64 * 1024;
    private const int FirstReservedPort = 665;
    private const int LastReservedPort = 1023;
    private const int TcpUserTimeout = 18;

    // Closing discards unsent data, so that the kernel does not deliver a call after the deadline.
    private readonly Socket _socket = new(server.AddressFamily, SocketType.Stream, ProtocolType.Tcp)
    {
        NoDelay = true,
        LingerState = new LingerOption(enable: true, seconds: 0),
    };

    private TimeSpan Remaining =>
        deadline - HostClock.BootTime() is { TotalMilliseconds: >= 1 } left ? left : throw new OperationCanceledException();

    /// <summary>Reads one reply, and returns the procedure's results.</summary>
    public static async Task<XdrReader> ReadReplyAsync(Stream stream, int id, CancellationToken stop)
    {
        var (record, header) = (Array.Empty<byte>(), new byte[sizeof(uint)]);
        for (var mark = 0u; mark < LastFragment;)
        {
            await stream.ReadExactlyAsync(header, stop).ConfigureAwait(false);
            mark = (uint)new XdrReader(header).Int();
            var (start, length) = (record.Length, mark & ~LastFragment);
            if (start + length > MaxReplyBytes)
                throw new IOException("the reply is too long");
            Array.Resize(ref record, start + (int)length);
            await stream.ReadExactlyAsync(record.AsMemory(start), stop).ConfigureAwait(false);
        }

        var reply = new XdrReader(record);
        if (reply.Int() != id || reply.Int() != Reply)
            throw new IOException("the reply does not belong to the call");
        if (reply.Int() != 0)
            throw new IOException("the server denies calls from root with AUTH_SYS");
        // The server's verifier: a flavor and a body.
        reply.Int();
        reply.Opaque();
        return reply.Int() == 0 ? reply : throw new IOException("the server does not accept the call");
    }

    public async Task<XdrReader> CallAsync(int program, int version, int procedure, byte[] arguments)
    {
        using var timeout = new CancellationTokenSource(Remaining, time);
        if (!_socket.Connected)
        {
            BindReservedPort();
            await _socket.ConnectAsync(server, timeout.Token).ConfigureAwait(false);
        }

        var id = RandomNumberGenerator.GetInt32(int.MaxValue);
        // A stamp, the machine's name, uid 0, gid 0 and no groups: the server compares this with the kernel's own.
        var credential = new XdrWriter().Int(0).Text(Environment.MachineName).Ints(0, 0, 0).ToArray();
        var call = new XdrWriter().Ints(id, Call, RpcVersion, program, version, procedure)
            .Int(AuthSys).Opaque(credential).Ints(AuthNone, 0).Bytes(arguments).ToArray();
        var record = new XdrWriter().Int((int)(LastFragment | (uint)call.Length)).Bytes(call).ToArray();
        using var stream = new NetworkStream(_socket);
        // The kernel stops retransmitting at the deadline, even if this process is suspended.
        _socket.SetRawSocketOption(
            (int)ProtocolType.Tcp, TcpUserTimeout, BitConverter.GetBytes((int)Remaining.TotalMilliseconds));
        await stream.WriteAsync(record, timeout.Token).ConfigureAwait(false);
        return await ReadReplyAsync(stream, id, timeout.Token).ConfigureAwait(false);
    }

    public void Dispose() => _socket.Dispose();

    // Some servers accept only these ports. Without the privilege, any port is tried.
    private void BindReservedPort()
    {
        var any = server.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any;
        // .NET binds with SO_REUSEADDR, so two releases at once would share the first free port.
        var ports = Enumerable.Range(FirstReservedPort, LastReservedPort - FirstReservedPort + 1).ToArray();
        RandomNumberGenerator.Shuffle(ports.AsSpan());
        foreach (var port in ports)
        {
            try
            {
                _socket.Bind(new IPEndPoint(any, port));
                return;
            }
            catch (SocketException e)
            {
                if (e.SocketErrorCode != SocketError.AddressAlreadyInUse)
                    return;
            }
        }
    }
}
