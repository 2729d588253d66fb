using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Remote.Transport;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Security;
using Google.Protobuf;

namespace AkkaHa.Node.Remoting;

/// <summary>One connection. Each message is prefixed by its length, as four bytes in little-endian order.</summary>
internal sealed class NodeAssociation : AssociationHandle
{
    private const int HeaderBytes = sizeof(uint);
    private const int BufferBytes = 64 * 1024;

    // The last message gives the reason for closing, so it should arrive.
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan TuneInterval = TimeSpan.FromSeconds(1);

    private readonly Socket _socket;
    private readonly Stream _stream;
    private readonly long _maximumPayloadBytes;
    private readonly Channel<ByteString> _outgoing =
        Channel.CreateUnbounded<ByteString>(new UnboundedChannelOptions { SingleReader = true });
    private readonly CancellationTokenSource _end = new();
    private readonly Func<TimeSpan> _clock;
    private volatile bool _isClosing;
    private long _receivedAt;
    private (TimeSpan? Delay, TimeSpan At) _tuned;

    public NodeAssociation(
        Address local, Address remote, Socket socket, Stream stream, long maximumPayloadBytes, Func<TimeSpan> clock)
        : base(local, remote)
    {
        _clock = clock;
        _socket = socket;
        _stream = stream;
        _maximumPayloadBytes = maximumPayloadBytes;
    }

    /// <summary>Called with the reason when the peer refuses the connection.</summary>
    public Action<string> Refused { get; init; } = _ => { };

    public Action<Handshake> HandshakeReceived { get; init; } = _ => { };

    /// <summary>Returns the message to send before closing, or null.</summary>
    public Func<ByteString?> ClosingMessage { get; init; } = () => null;

    /// <summary>Returns the round trip to the peer if its link is slow, and otherwise zero.</summary>
    public Func<Handshake, TimeSpan> DelayOf { get; init; } = _ => TimeSpan.Zero;

    /// <summary>The peer's handshake; null until it arrives.</summary>
    public Handshake? Peer { get; private set; }

    public TimeSpan ReceivedAt => new(Interlocked.Read(ref _receivedAt));

    /// <summary>Whether sent data is being retransmitted because it is not acknowledged.</summary>
    public bool IsBlocked => TcpTuning.IsRetransmitting(_socket);

    public override bool Write(ByteString payload) => _outgoing.Writer.TryWrite(payload);

    [Obsolete("Akka.Remote calls it through the method that takes a reason.")]
    public override void Disassociate() => Close();

    /// <summary>Sends the queued messages, then closes the connection.</summary>
    public void Close()
    {
        _isClosing = true;
        if (ClosingMessage() is { } closing)
            Write(closing);
        if (_outgoing.Writer.TryComplete())
            _end.CancelAfter(FlushTimeout);
    }

    public bool IsAborted { get; private set; }

    /// <summary>Aborts the connection, unless it closes by itself within <paramref name="after"/>.</summary>
    public void Abort(TimeSpan after)
    {
        IsAborted = true;
        _end.CancelAfter(after);
    }

    /// <summary>Transfers messages until either side closes the connection.</summary>
    public async Task Run()
    {
        // Closing a socket with unread bytes loses the data sent last, so keep reading until the peer closes too.
        await Task.WhenAll(ReadAll(), WriteAll()).ConfigureAwait(false);
        await _stream.DisposeAsync().ConfigureAwait(false);
        _socket.Dispose();
    }

    private async Task ReadAll()
    {
        IHandleEventListener? listener = null;
        try
        {
            listener = await ReadHandlerSource.Task.WaitAsync(_end.Token).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            var reader = PipeReader.Create(_stream, new StreamPipeReaderOptions(bufferSize: BufferBytes, leaveOpen: true));
            while (await ReadPayload(reader).ConfigureAwait(false) is { } payload)
            {
                Interlocked.Exchange(ref _receivedAt, _clock().Ticks);
                if (Peer is null && Introduction.Parser.ParseFrom(payload).Instruction?.Handshake is { } peer)
                {
                    Peer = peer;
                    HandshakeReceived(peer);
                }

                if (!_isClosing)
                    listener.Notify(new InboundPayload(UnsafeByteOperations.UnsafeWrap(payload)));
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The connection was closed.
        }

        listener?.Notify(new Disassociated(DisassociateInfo.Unknown));
        Close();
    }

    /// <summary>The next message; null at the end of the stream or on an invalid frame.</summary>
    private async Task<byte[]?> ReadPayload(PipeReader reader)
    {
        var start = (await reader.ReadAtLeastAsync(HeaderBytes, _end.Token).ConfigureAwait(false)).Buffer;
        if (start.Length < HeaderBytes)
            return null;
        var length = PayloadBytes(start);
        reader.AdvanceTo(start.Start);
        if (length == RefusalNote.Mark)
            await ReadRefusal(reader).ConfigureAwait(false);
        if (length > _maximumPayloadBytes)
            return null;
        var frame = (await reader.ReadAtLeastAsync(HeaderBytes + (int)length, _end.Token).ConfigureAwait(false)).Buffer;
        if (frame.Length < HeaderBytes + length)
            return null;
        var payload = frame.Slice(HeaderBytes, length).ToArray();
        reader.AdvanceTo(frame.GetPosition(HeaderBytes + length));
        return payload;
    }

    private async Task ReadRefusal(PipeReader reader)
    {
        const int Start = 2 * HeaderBytes;
        var start = (await reader.ReadAtLeastAsync(Start, _end.Token).ConfigureAwait(false)).Buffer;
        var length = start.Length < Start ? uint.MaxValue : PayloadBytes(start.Slice(HeaderBytes));
        reader.AdvanceTo(start.Start);
        if (length > RefusalNote.MaxTextBytes)
            return;
        var note = (await reader.ReadAtLeastAsync(Start + (int)length, _end.Token).ConfigureAwait(false)).Buffer;
        if (note.Length >= Start + length)
            Refused(RefusalNote.Text(note.Slice(Start, length).ToArray()));
        reader.AdvanceTo(note.Start);
    }

    private static uint PayloadBytes(ReadOnlySequence<byte> frame)
    {
        Span<byte> header = stackalloc byte[HeaderBytes];
        frame.Slice(0, HeaderBytes).CopyTo(header);
        return BinaryPrimitives.ReadUInt32LittleEndian(header);
    }

    private void FollowDelay()
    {
        var now = _clock();
        if (Peer is null || now - _tuned.At < TuneInterval)
            return;
        var delay = DelayOf(Peer);
        if (delay != _tuned.Delay)
            TcpTuning.AllowFor(_socket, delay);
        _tuned = (delay, now);
    }

    private async Task WriteAll()
    {
        try
        {
            var writer = PipeWriter.Create(_stream, new StreamPipeWriterOptions(minimumBufferSize: BufferBytes, leaveOpen: true));
            while (await _outgoing.Reader.WaitToReadAsync(_end.Token).ConfigureAwait(false))
            {
                while (writer.UnflushedBytes < BufferBytes && _outgoing.Reader.TryRead(out var payload))
                {
                    BinaryPrimitives.WriteInt32LittleEndian(writer.GetSpan(HeaderBytes), payload.Length);
                    writer.Advance(HeaderBytes);
                    writer.Write(payload.Span);
                }

                FollowDelay();
                await writer.FlushAsync(_end.Token).ConfigureAwait(false);
            }

            _socket.Shutdown(SocketShutdown.Send);
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            await _end.CancelAsync().ConfigureAwait(false);
        }
    }
}
