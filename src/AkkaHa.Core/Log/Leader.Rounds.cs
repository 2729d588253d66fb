using System.Collections.Immutable;

namespace AkkaHa.Core.Log;

/// <content>Numbered rounds. A majority that answers a round had promised no higher epoch when it was sent.</content>
public sealed partial class Leader
{
    private ImmutableList<(long Number, TimeSpan StartedAt)> _openRounds = [];
    private TimeSpan _roundStartedAt;

    /// <summary>The newest round; 0 before the first.</summary>
    public long Round { get; private set; }

    /// <summary>When the newest round that a majority answered was sent; null while there is none.</summary>
    public TimeSpan? LastMajorityRoundAt { get; private set; }

    /// <summary>
    /// Whether effects may start now: this epoch leads, and a majority has answered a round within the TTL.
    /// </summary>
    public bool HasAuthority(TimeSpan now, TimeSpan authorityTtl) => now <= AuthorityUntil(authorityTtl);

    /// <summary>When the authority expires unless a majority answers another round; null if there is none.</summary>
    public TimeSpan? AuthorityUntil(TimeSpan authorityTtl) =>
        Phase == LeaderPhase.Leading ? LastMajorityRoundAt + authorityTtl : null;

    private void StartRound()
    {
        Round++;
        _roundStartedAt = _turn.Now;
        _openRounds = _openRounds.Add((Round, _turn.Now));
        if (_openRounds.Count > _options.Settings.MaxOpenRounds)
            _openRounds = _openRounds.RemoveAt(0);
    }

    private void AdvanceRounds()
    {
        var answered = ReachedByMajority(p => p.AnsweredRound);
        var index = _openRounds.FindLastIndex(r => r.Number <= answered);
        if (index < 0)
            return;
        LastMajorityRoundAt = _openRounds[index].StartedAt;
        _openRounds = _openRounds.RemoveRange(0, index + 1);
    }
}
