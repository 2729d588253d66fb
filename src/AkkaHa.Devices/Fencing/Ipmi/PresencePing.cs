using System.Net.Sockets;

namespace AkkaHa.Devices.Fencing.Ipmi;

/// <summary>The ASF presence ping (DMTF DSP0136), which a BMC answers without a login.</summary>
internal static class PresencePing
{
    private const int TypeOffset = 8;
    private const byte Pong = 0x40;

    private static readonly byte[] _ping = [6, 0, 0xff, 6, 0, 0, 0x11, 0xbe, 0x80, 1, 0, 0];

    public static async Task<bool> IsAnsweredAsync(
        string host, int port, TimeSpan within, TimeProvider time, CancellationToken stop)
    {
        using var socket = new Socket(SocketType.Dgram, ProtocolType.Udp);
        using var timeout = new CancellationTokenSource(within, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stop);
        try
        {
            await socket.ConnectAsync(host, port, either.Token).ConfigureAwait(false);
            await socket.SendAsync(_ping, either.Token).ConfigureAwait(false);
            var answer = new byte[64];
            await socket.ReceiveAsync(answer, either.Token).ConfigureAwait(false);
            return answer[TypeOffset] == Pong;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            stop.ThrowIfCancellationRequested();
            return false;
        }
    }
}
