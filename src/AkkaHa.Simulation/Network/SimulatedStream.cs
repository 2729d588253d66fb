using AkkaHa.Simulation.Engine;

namespace AkkaHa.Simulation.Network;

/// <summary>
/// One direction of a TCP connection. Frames arrive in order, and lost ones are retransmitted with exponential backoff,
/// so a stream may stall for a while after its link is restored.
/// </summary>
/// <param name="link">The link that carries it.</param>
/// <param name="network">Runs its timers, independently of the hosts' processes.</param>
/// <param name="onFrame">Receives each frame, and null at the end of the stream.</param>
internal sealed class SimulatedStream(Link link, SimulatedProcess network, Action<object?> onFrame)
{
    // Linux's retransmission timeouts: the initial one on a fast network, and the maximum.
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(120);

    // The handshake frames are never duplicated.
    private const int HandshakeFrames = 2;

    private readonly Queue<(object? Frame, TimeSpan SentAt)> _inFlight = [];
    private VirtualTimer? _arrival;
    private VirtualTimer? _retransmission;
    private TimeSpan _pause = FirstPause;
    private int _arrived;
    private bool _isEnded;

    /// <summary>Checked before each transmission: whether the peer no longer knows the connection.</summary>
    public required Func<bool> IsRefused { get; init; }

    public required Action OnRefused { get; init; }

    /// <summary>Whether a lost frame is waiting for its retransmission.</summary>
    public bool IsBlocked => _inFlight.Count > 0 && _pause > FirstPause;

    public void Send(object? frame)
    {
        if (_isEnded)
            return;
        _inFlight.Enqueue((frame, network.Loop.Elapsed));
        if (_inFlight.Count == 1)
            Transmit();
    }

    /// <summary>Stops all delivery, and returns the frames that were in flight.</summary>
    public IReadOnlyList<object> End()
    {
        _isEnded = true;
        _arrival?.Dispose();
        _retransmission?.Dispose();
        object[] left = [.. _inFlight.Select(f => f.Frame).OfType<object>()];
        _inFlight.Clear();
        return left;
    }

    private void Transmit()
    {
        if (link.DrawDelay() is not { } delay)
        {
            _retransmission ??= new VirtualTimer(network, Transmit);
            _retransmission.Change(_pause, TimeSpan.Zero);
            _pause = _pause * 2 < LongestPause ? _pause * 2 : LongestPause;
            return;
        }

        if (IsRefused())
        {
            OnRefused();
            return;
        }

        _pause = FirstPause;
        // The delay counts from sending, not from the previous arrival, so frames sent together arrive together.
        var left = _inFlight.Peek().SentAt + delay - network.Loop.Elapsed;
        _arrival ??= new VirtualTimer(network, Arrive);
        _arrival.Change(left, TimeSpan.Zero);
    }

    private void Arrive()
    {
        var (frame, _) = _inFlight.Dequeue();
        if (_inFlight.Count > 0)
            Transmit();
        onFrame(frame);
        if (frame is not null && ++_arrived > HandshakeFrames && link.DrawEchoDelay() is { } later)
            new VirtualTimer(network, () => DeliverEcho(frame)).Change(later, TimeSpan.Zero);
    }

    private void DeliverEcho(object frame)
    {
        if (!_isEnded)
            onFrame(frame);
    }
}
