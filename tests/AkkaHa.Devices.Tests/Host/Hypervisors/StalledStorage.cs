using System.Net;
using System.Net.Sockets;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Tests.Host.Hypervisors;

/// <summary>
/// A server that is not reading yet. Its client has written more than the buffers hold, and has exited.
/// </summary>
internal sealed class StalledStorage : IDisposable
{
    private readonly Socket _server;
    private readonly long _written;

    public StalledStorage(IPAddress address)
        : this(Listen(address))
    {
    }

    /// <summary>Accepts one client, and closes the listener.</summary>
    public StalledStorage(Socket listening)
    {
        using var listener = listening;
        Disk = $"nbd://{listener.LocalEndPoint}/disk";
        using var client = new Socket(listener.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { SendBufferSize = 65536 };
        client.Connect(listener.LocalEndPoint!);
        _server = listener.Accept();
        client.Blocking = false;
        while (client.Send(new byte[4096], SocketFlags.None, out _) is > 0 and var sent)
            _written += sent;
        client.Close();

        // A child that another test has just forked keeps the socket open until it executes its program.
        var port = ((IPEndPoint)listener.LocalEndPoint!).Port;
        bool IsOrphaned() => TcpConnection.Orphans().Any(orphan => orphan.RemotePort == port);
        Assert.True(SpinWait.SpinUntil(IsOrphaned, Real.Patience), $"The connection to port {port} was not orphaned.");
    }

    public string Disk { get; }

    public static Socket Listen(IPAddress address)
    {
        var listener = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 4096 };
        listener.Bind(new IPEndPoint(address, 0));
        listener.Listen();
        return listener;
    }

    /// <summary>Resumes reading, and returns whether all written data arrives.</summary>
    public async Task<bool> GetsAllAsync()
    {
        using var patience = new CancellationTokenSource(Real.Patience);
        var (buffer, arrived) = (new byte[65536], 0L);
        try
        {
            while (await _server.ReceiveAsync(buffer, patience.Token) is > 0 and var read)
                arrived += read;
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionReset)
        {
            // The connection was dropped.
        }

        return arrived == _written;
    }

    public void Dispose() => _server.Dispose();
}
