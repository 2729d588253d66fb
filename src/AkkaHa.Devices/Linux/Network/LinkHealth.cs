namespace AkkaHa.Devices.Linux.Network;

/// <summary>
/// The health of the two links to one node, and which one carries its traffic. Traffic moves to the second link only if
/// that is the better one. If neither answers, nothing changes.
/// </summary>
/// <param name="Since">When probing began. Nothing is known until one timeout has passed.</param>
/// <param name="Choice">The link in use.</param>
internal sealed record LinkHealth(TimeSpan Since, LinkChoice Choice)
{
    /// <summary>When the first link answered last; null if never.</summary>
    public TimeSpan? FirstAnsweredAt { get; private init; }

    /// <summary>When the second link answered last; null if never.</summary>
    public TimeSpan? SecondAnsweredAt { get; private init; }

    private LinkGrade FirstGrade { get; init; }

    private LinkGrade SecondGrade { get; init; }

    // Since when the first link has been sound without a break, at both ends.
    private TimeSpan? FirstSoundSince { get; init; }

    private TimeSpan? SecondRequestedAt { get; init; }

    public LinkHealth WithAnswer(bool isFirst, TimeSpan now, TimeSpan linkTimeout, LinkGrade grade = LinkGrade.Sound)
    {
        if (!isFirst)
            return this with { SecondAnsweredAt = now, SecondGrade = grade };
        var wasSound = Grades(now, linkTimeout).First == LinkGrade.Sound;
        var soundSince = wasSound ? FirstSoundSince : now;
        return this with { FirstAnsweredAt = now, FirstGrade = grade, FirstSoundSince = soundSince };
    }

    /// <summary>
    /// Whether to ask the other node to use the second link too. It may grade a borderline link differently, and a
    /// strict reverse path filter drops what arrives over another link than the one that the replies take.
    /// </summary>
    public bool RequestsSecond(TimeSpan now, TimeSpan linkTimeout) =>
        Grades(now, linkTimeout) is (not LinkGrade.Down and var first, var second) && second < first;

    /// <summary>The other node has asked for the second link.</summary>
    public LinkHealth WithRequest(TimeSpan now) => this with { SecondRequestedAt = now, FirstSoundSince = now };

    public LinkHealth Decide(TimeSpan now, LinkSettings settings)
    {
        var (first, second) = Grades(now, settings.LinkTimeout);
        var isFirstStable = first == LinkGrade.Sound && now - FirstSoundSince >= settings.StableFor;
        var isSecondRequested = IsRecent(SecondRequestedAt, now, settings.LinkTimeout);
        var choice = Choice switch
        {
            _ when isSecondRequested && second != LinkGrade.Down => LinkChoice.Second,
            LinkChoice.First when second < first && now - Since >= settings.LinkTimeout => LinkChoice.Second,
            LinkChoice.Second when first < second || isFirstStable => LinkChoice.First,
            _ => Choice,
        };
        return this with { Choice = choice };
    }

    public (bool First, bool Second) Up(TimeSpan now, TimeSpan linkTimeout) =>
        (IsRecent(FirstAnsweredAt, now, linkTimeout), IsRecent(SecondAnsweredAt, now, linkTimeout));

    /// <summary>The grade of the better link.</summary>
    public LinkGrade Best(TimeSpan now, TimeSpan linkTimeout)
    {
        var (first, second) = Grades(now, linkTimeout);
        return first < second ? first : second;
    }

    private (LinkGrade First, LinkGrade Second) Grades(TimeSpan now, TimeSpan linkTimeout)
    {
        var up = Up(now, linkTimeout);
        return (up.First ? FirstGrade : LinkGrade.Down, up.Second ? SecondGrade : LinkGrade.Down);
    }

    private static bool IsRecent(TimeSpan? at, TimeSpan now, TimeSpan linkTimeout) => now - at < linkTimeout;
}
