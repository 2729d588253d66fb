namespace AkkaHa.Simulation.Network;

/// <summary>
/// The quality of a link in one direction. As with TCP, data behind a lost frame waits for its retransmission, in
/// addition to these delays.
/// </summary>
internal sealed record LinkQuality(TimeSpan MinimumDelay, TimeSpan MaximumDelay)
{
    /// <summary>A quiet local network.</summary>
    public static LinkQuality Lan { get; } = new(TimeSpan.FromMilliseconds(0.1), TimeSpan.FromMilliseconds(0.5));

    /// <summary>The probability, from 0 to 1, that a frame is lost; its retransmissions may be lost again.</summary>
    public double Loss { get; init; }

    /// <summary>
    /// The probability, from 0 to 1, that a frame arrives a second time. TCP does not duplicate, but higher layers and
    /// retrying programs do.
    /// </summary>
    public double Echo { get; init; }

    /// <summary>The maximum delay of such a duplicate.</summary>
    public TimeSpan EchoWithin { get; init; }
}
