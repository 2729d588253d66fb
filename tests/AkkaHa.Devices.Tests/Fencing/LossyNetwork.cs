using System.Net;
using System.Net.Sockets;

namespace AkkaHa.Devices.Tests.Fencing;

/// <summary>A path to a BMC that drops the first packet and delivers all others.</summary>
internal sealed class LossyNetwork : IAsyncDisposable
{
    private readonly UdpClient _socket = new(new IPEndPoint(IPAddress.Loopback, 0));
    private readonly IPEndPoint _bmc;
    private readonly Task _running;

    public LossyNetwork(int bmcPort, TimeSpan replyDelay = default)
    {
        _bmc = new IPEndPoint(IPAddress.Loopback, bmcPort);
        _running = RunAsync(replyDelay);
    }

    public int Port => ((IPEndPoint)_socket.Client.LocalEndPoint!).Port;

    public async ValueTask DisposeAsync()
    {
        _socket.Dispose();
        await _running;
    }

    private async Task RunAsync(TimeSpan replyDelay)
    {
        var asker = _bmc;
        try
        {
            await _socket.ReceiveAsync();
            while (true)
            {
                var packet = await _socket.ReceiveAsync();
                if (!packet.RemoteEndPoint.Equals(_bmc))
                    asker = packet.RemoteEndPoint;
                else
                    await Task.Delay(replyDelay, Real.Time);
                await _socket.SendAsync(packet.Buffer, packet.RemoteEndPoint.Equals(_bmc) ? asker : _bmc);
            }
        }
        catch (Exception e) when (e is ObjectDisposedException or SocketException)
        {
            // The test is over.
        }
    }
}
