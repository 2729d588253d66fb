using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>
/// Sends probes over one link, and answers those of other nodes. With two links, the socket is bound to the link's
/// interface, so that a route over the other link cannot make this one look alive.
/// </summary>
/// <param name="own">This host's address on the link.</param>
/// <param name="port">The UDP port.</param>
/// <param name="nonce">Marks this process's probes. Only answers that echo it count.</param>
/// <param name="clock">The monotonic time.</param>
/// <param name="onAnswer">Receives the sender of each answer.</param>
internal sealed class LinkProbe(IPAddress own, int port, ulong nonce, Func<TimeSpan> clock, Action<IPEndPoint> onAnswer)
    : IDisposable
{
    // A probe consists of magic, kind, and the nonce plus its number. The answer differs only in its kind.
    private const uint Magic = 0x414B4C31;
    private const int Size = 16;
    private const uint Question = 1;
    private const uint Answer = 2;

    // A size probe adds the MTU of the host that answers, and padding.
    private const uint SizeQuestion = 3;
    private const uint SizeAnswer = 4;
    private const int SmallSize = Size + sizeof(int);
    private const int MinMtu = 576;
    private const int MaxMtu = 9216;

    // Asks the recipient to send its traffic over this link. It has no answer.
    private const uint Request = 5;

    private const int SolSocket = 1;
    private const int SoBindToDevice = 25;

    private Socket? _socket;
    private string? _device;

    public LinkGrades Grades { get; } = new();

    /// <summary>Receives the address of each node that asks for traffic to use this link.</summary>
    public Action<IPAddress> OnRequest { get; init; } = _ => { };

    /// <summary>Whether it uses only the interface that has the address. That needs CAP_NET_RAW.</summary>
    public bool IsBoundToInterface { get; init; } = true;

    /// <summary>Why the link cannot be probed; null if it can.</summary>
    public string? Problem { get; private set; }

    /// <summary>
    /// Opens the socket on the interface that has the address. The caller retries while there is none.
    /// </summary>
    public void EnsureOpen()
    {
        if (_socket is not null)
            return;
        _device = Interfaces.With(own);
        var device = IsBoundToInterface ? _device : null;
        if (IsBoundToInterface && device is null)
        {
            Problem = $"no interface of this host has the address {own}";
            return;
        }

        var socket = new Socket(own.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            if (device is not null)
                socket.SetRawSocketOption(SolSocket, SoBindToDevice, Encoding.ASCII.GetBytes(device + '\0'));
            socket.Bind(new IPEndPoint(own, port));
            _socket = socket;
            Problem = null;
            _ = ReceiveAsync(socket);
        }
        catch (SocketException e)
        {
            socket.Dispose();
            Problem = $"UDP port {port} of {own}{(device is null ? "" : " on " + device)} cannot be used: {e.Message}";
        }
    }

    /// <summary>Sends a probe to a node, without waiting.</summary>
    public void Ask(IPEndPoint peer)
    {
        Send(_socket, Packet(Question, NextNonce(peer, isLarge: false)), peer);
        if (_device is not null && Grades.IsSizeProbeDue(peer, clock()))
            Send(_socket, Packet(SizeQuestion, nonce, SmallSize), peer);
    }

    /// <summary>Asks a node to send its traffic over this link.</summary>
    public void RequestUse(IPEndPoint peer) => Send(_socket, Packet(Request, 0), peer);

    public void Dispose()
    {
        _socket?.Dispose();
        _socket = null;
    }

    private ulong NextNonce(IPEndPoint peer, bool isLarge) => unchecked(nonce + Grades.Ask(peer, isLarge, clock()));

    private static byte[] Packet(uint kind, ulong nonce, int size = Size)
    {
        var packet = new byte[size];
        BinaryPrimitives.WriteUInt32BigEndian(packet, Magic);
        BinaryPrimitives.WriteUInt32BigEndian(packet.AsSpan(4), kind);
        BinaryPrimitives.WriteUInt64BigEndian(packet.AsSpan(8), nonce);
        return packet;
    }

    private static void Send(Socket? socket, ReadOnlySpan<byte> packet, EndPoint to)
    {
        try
        {
            socket?.SendTo(packet, SocketFlags.None, to);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // A failed send is treated like a missing answer.
        }
    }

    private async Task ReceiveAsync(Socket socket)
    {
        var buffer = new byte[MaxMtu];
        var anyone = new IPEndPoint(own.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any, 0);
        while (true)
        {
            try
            {
                var received = await socket.ReceiveFromAsync(buffer, SocketFlags.None, anyone).ConfigureAwait(false);
                HandlePacket(socket, buffer.AsSpan(0, received.ReceivedBytes), (IPEndPoint)received.RemoteEndPoint);
            }
            catch (SocketException e) when (e.SocketErrorCode
                is SocketError.MessageSize or SocketError.ConnectionReset or SocketError.ConnectionRefused)
            {
                // An oversized foreign packet, or an ICMP error for one of ours.
            }
            catch (Exception e) when (e is SocketException or ObjectDisposedException)
            {
                // The interface is gone, or the probe was disposed. EnsureOpen creates a new socket if needed.
                if (ReferenceEquals(Interlocked.CompareExchange(ref _socket, null, socket), socket))
                    socket.Dispose();
                return;
            }
        }
    }

    private void HandlePacket(Socket socket, Span<byte> packet, IPEndPoint from)
    {
        if (packet.Length < Size || BinaryPrimitives.ReadUInt32BigEndian(packet) != Magic)
            return;
        var kind = BinaryPrimitives.ReadUInt32BigEndian(packet[4..]);
        var number = unchecked(BinaryPrimitives.ReadUInt64BigEndian(packet[8..]) - nonce);
        switch (kind, packet.Length)
        {
            case (Question, Size):
                BinaryPrimitives.WriteUInt32BigEndian(packet[4..], Answer);
                Send(socket, packet, from);
                break;
            case (SizeQuestion, >= SmallSize):
                BinaryPrimitives.WriteUInt32BigEndian(packet[4..], SizeAnswer);
                BinaryPrimitives.WriteInt32BigEndian(packet[Size..], Mtu(socket));
                Send(socket, packet, from);
                break;
            case (Answer, Size):
                if (Grades.OnAnswer(from, isLarge: false, number, clock()))
                    onAnswer(from);
                break;
            case (Request, Size):
                OnRequest(from.Address);
                break;
            case (SizeAnswer, SmallSize) when number == 0:
                // TCP also uses the smaller of the two hosts' sizes.
                SendLarge(socket, Math.Min(Mtu(socket), BinaryPrimitives.ReadInt32BigEndian(packet[Size..])), from);
                break;
            case (SizeAnswer, > SmallSize):
                if (Grades.OnAnswer(from, isLarge: true, number, clock()))
                    Grades.Sizes.OnLargeAnswer(from);
                break;
            default:
                break;
        }
    }

    private void SendLarge(Socket socket, int mtu, IPEndPoint peer)
    {
        var headers = own.AddressFamily == AddressFamily.InterNetworkV6 ? 48 : 28;
        if (mtu >= MinMtu && Grades.Sizes.TrySendLarge(peer, mtu))
            Send(socket, Packet(SizeQuestion, NextNonce(peer, isLarge: true), mtu - headers), peer);
    }

    private int Mtu(Socket socket) => _device is null ? 0 : Math.Min(MaxMtu, Interfaces.MtuOf(_device, socket));
}
