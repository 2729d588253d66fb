using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace AkkaHa.Devices.Tests.Host.Hypervisors;

/// <summary>Relays one connection from 127.0.0.2 to the same port of 127.0.0.1, and records what the client sends.</summary>
internal sealed class Wiretap : IDisposable
{
    public const string Host = "127.0.0.2";

    private readonly TcpListener _listener;
    private readonly ConcurrentQueue<byte[]> _sent = [];

    public Wiretap(int port)
    {
        _listener = new TcpListener(IPAddress.Parse(Host), port);
        _listener.Start();
        _ = RelayAsync(port);
    }

    /// <summary>Whether the migration that has passed shows the name of a memory block, or the BIOS in it.</summary>
    public bool HasSeenMemory
    {
        get
        {
            var stream = _sent.SelectMany(chunk => chunk).ToArray().AsSpan();
            Assert.True(stream.Length > 100_000, $"only {stream.Length} bytes have passed");
            return stream.IndexOf("pc.ram"u8) >= 0 || stream.IndexOf("SeaBIOS"u8) >= 0;
        }
    }

    public void Dispose() => _listener.Dispose();

    private async Task RelayAsync(int port)
    {
        using var client = await _listener.AcceptTcpClientAsync();
        using var server = new TcpClient();
        await server.ConnectAsync(IPAddress.Loopback, port);
        var (from, to) = (client.GetStream(), server.GetStream());
        var replies = to.CopyToAsync(from);
        var buffer = new byte[65536];
        while (await from.ReadAsync(buffer) is > 0 and var count)
        {
            _sent.Enqueue(buffer[..count]);
            await to.WriteAsync(buffer.AsMemory(0, count));
        }

        server.Client.Shutdown(SocketShutdown.Send);
        await replies;
    }
}
