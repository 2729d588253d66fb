namespace AkkaHa.Devices.Linux.Network;

/// <summary>
/// The health of the two links to one node, and which one carries its traffic. Traffic moves to the second link only if
/// that answers and the first does not. If neither answers, nothing changes.
/// </summary>
/// <param name="Since">When probing began. Nothing is known until one timeout has passed.</param>
/// <param name="Choice">The link in use.</param>
internal sealed record LinkHealth(TimeSpan Since, LinkChoice Choice)
{
    /// <summary>When the first link answered last; null if never.</summary>
    public TimeSpan? FirstAnsweredAt { get; private init; }

    /// <summary>When the second link answered last; null if never.</summary>
    public TimeSpan? SecondAnsweredAt { get; private init; }

    /// <summary>Since when the first link has answered without a break.</summary>
    public TimeSpan? FirstUpSince { get; private init; }

    public LinkHealth WithAnswer(bool isFirst, TimeSpan now, TimeSpan linkTimeout) => isFirst
        ? this with { FirstAnsweredAt = now, FirstUpSince = IsUp(FirstAnsweredAt, now, linkTimeout) ? FirstUpSince : now }
        : this with { SecondAnsweredAt = now };

    /// <summary>A first link that loses large frames is used only if the second is no better.</summary>
    public LinkHealth Decide(TimeSpan now, LinkSettings settings, bool onlyFirstLosesLargeFrames = false)
    {
        var isFirstUp = IsUp(FirstAnsweredAt, now, settings.LinkTimeout);
        var isSecondUp = IsUp(SecondAnsweredAt, now, settings.LinkTimeout);
        var choice = Choice switch
        {
            _ when onlyFirstLosesLargeFrames && isSecondUp => LinkChoice.Second,
            LinkChoice.First when !isFirstUp && isSecondUp && now - Since >= settings.LinkTimeout => LinkChoice.Second,
            LinkChoice.Second when isFirstUp && (!isSecondUp || now - FirstUpSince >= settings.StableFor) => LinkChoice.First,
            _ => Choice,
        };
        return this with { Choice = choice };
    }

    public (bool First, bool Second) Up(TimeSpan now, TimeSpan linkTimeout) =>
        (IsUp(FirstAnsweredAt, now, linkTimeout), IsUp(SecondAnsweredAt, now, linkTimeout));

    private static bool IsUp(TimeSpan? answeredAt, TimeSpan now, TimeSpan linkTimeout) =>
        answeredAt is { } at && now - at < linkTimeout;
}
