using System.Net.Sockets;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Drivers.Libvirt.Checks;

/// <summary>
/// Notices when virtlogd ends, hangs or returns. It keeps one connection, because virtlogd logs an error for each one
/// that is closed.
/// </summary>
internal sealed class LogDaemonWatch : IDisposable
{
    // The length, program, version, procedure, type, serial number and status of a ping in virkeepaliveprotocol.x.
    private static readonly byte[] _ping =
        new XdrWriter().Int(28).Int(0x6b656570).Int(1).Int(1).Int(2).Int(0).Int(0).ToArray();

    private Socket? _socket;

    /// <summary>Its state, by whether it has answered the previous call's ping. It does not block.</summary>
    public string Poll(string path)
    {
        if (!File.Exists(path))
        {
            Dispose();
            return "absent";
        }

        try
        {
            if (_socket is null)
            {
                _socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
                _socket.Blocking = false;
                _socket.Connect(new UnixDomainSocketEndPoint(path));
            }
            else if (!_socket.Poll(TimeSpan.Zero, SelectMode.SelectRead))
            {
                return "silent";
            }
            else if (_socket.Receive(stackalloc byte[_ping.Length]) == 0)
            {
                Dispose();
                return "ended";
            }

            _socket.Send(_ping);
            return "up";
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException or ArgumentException)
        {
            Dispose();
            return "ended";
        }
    }

    public void Dispose() => Interlocked.Exchange(ref _socket, null)?.Dispose();
}
