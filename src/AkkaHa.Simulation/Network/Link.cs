namespace AkkaHa.Simulation.Network;

/// <summary>One direction of the link between two hosts.</summary>
internal sealed class Link(Host from, Host to, Chance chance)
{
    /// <summary>Whether it silently drops all frames.</summary>
    public bool IsCut { get; set; }

    public LinkQuality Quality { get; set; } = LinkQuality.Lan;

    public bool IsOpen => !IsCut && from.HasPower && to.HasPower;

    /// <summary>Draws the delay of a frame; null if the frame is lost.</summary>
    public TimeSpan? DrawDelay() => !IsOpen || (Quality.Loss > 0 && chance.Is(Quality.Loss))
        ? null
        : chance.Span(Quality.MinimumDelay, Quality.MaximumDelay);

    /// <summary>Draws the delay after which a frame arrives a second time; null if it does not.</summary>
    public TimeSpan? DrawEchoDelay() => Quality.Echo > 0 && chance.Is(Quality.Echo) ? chance.Span(TimeSpan.Zero, Quality.EchoWithin) : null;
}

/// <summary>A host on the network. Its kernel answers while it has power, regardless of its processes.</summary>
internal sealed class Host
{
    public bool HasPower { get; set; } = true;

    public Dictionary<int, SimulatedTransport> Listeners { get; } = [];
}
