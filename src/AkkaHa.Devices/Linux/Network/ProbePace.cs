namespace AkkaHa.Devices.Network;

/// <summary>
/// How often other nodes are probed: seldom while all of them answer, and often from the first answer that stays out until there was none for a while.
/// So a node at rest is seldom woken, and one that falls silent is found as soon as if it were always probed often.
/// </summary>
/// <param name="often">Between two probes while an answer stays out.</param>
/// <param name="silentAfter">Who has not answered for so long is taken for silent.</param>
internal sealed class ProbePace(TimeSpan often, TimeSpan silentAfter)
{
    // Lost packets come in spells: one that was lost makes others likely.
    private static readonly TimeSpan Spell = TimeSpan.FromSeconds(10);

    // The second answer in a row that stays out leaves time for several probes before anybody is taken for silent.
    private readonly TimeSpan _seldom = TimeSpan.FromTicks(Math.Max(often.Ticks, silentAfter.Ticks / 3));
    private TimeSpan _oftenUntil;

    /// <summary>After so long without an answer several probes in a row have failed.</summary>
    public TimeSpan MissingAfter => _seldom + (often * 3);

    /// <summary>How long to wait before the next probe.</summary>
    /// <param name="now">The monotonic time.</param>
    /// <param name="answers">When each node answered last; null for one that never did.</param>
    public TimeSpan Next(TimeSpan now, IEnumerable<TimeSpan?> answers)
    {
        if (answers.Any(at => at is null || now - at > _seldom + often))
            _oftenUntil = now + Spell;
        return now < _oftenUntil ? often : _seldom;
    }
}
