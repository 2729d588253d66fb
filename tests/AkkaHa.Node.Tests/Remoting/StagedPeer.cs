using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using AkkaHa.Node.Remoting;
using Google.Protobuf;

namespace AkkaHa.Node.Tests.Remoting;

/// <summary>A remoting peer whose handshake the test controls: when it happens, and as which actor system.</summary>
internal sealed class StagedPeer : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public StagedPeer() => _listener.Start();

    public Address Address => new("akka.tcp", "peer", "127.0.0.1", ((IPEndPoint)_listener.LocalEndpoint).Port);

    /// <summary>Opens a connection, and waits for the other side's answer.</summary>
    public async Task<Stream> Dial(Address to, ulong uid)
    {
        var client = new TcpClient();
        await client.ConnectAsync(to.Host, to.Port!.Value);
        await Introduce(client.GetStream(), uid);
        await Read(client.GetStream());
        return client.GetStream();
    }

    /// <summary>A connection from the other side, which waits for an answer.</summary>
    public async Task<Stream> Accept()
    {
        var stream = (await _listener.AcceptTcpClientAsync()).GetStream();
        await Read(stream);
        return stream;
    }

    public async Task Introduce(Stream stream, ulong uid)
    {
        var origin = new Origin { System = Address.System, Host = Address.Host, Port = (uint)Address.Port!.Value, Protocol = "tcp" };
        var message = new Introduction { Instruction = new Instruction { Command = Command.Associate, Handshake = new Handshake { Origin = origin, Uid = uid } } }.ToByteArray();
        var frame = new byte[sizeof(int) + message.Length];
        BinaryPrimitives.WriteInt32LittleEndian(frame, message.Length);
        message.CopyTo(frame, sizeof(int));
        await stream.WriteAsync(frame);
    }

    /// <summary>The next message.</summary>
    public static async Task<byte[]> Read(Stream stream)
    {
        var header = new byte[sizeof(int)];
        await stream.ReadExactlyAsync(header);
        var message = new byte[BinaryPrimitives.ReadInt32LittleEndian(header)];
        await stream.ReadExactlyAsync(message);
        return message;
    }

    /// <summary>Completes when the other side has closed a connection.</summary>
    public static async Task EndOf(Stream stream)
    {
        try
        {
            await stream.CopyToAsync(Stream.Null);
        }
        catch (IOException)
        {
            // It closed the connection with unread messages.
        }
    }

    public void Dispose() => _listener.Dispose();
}
