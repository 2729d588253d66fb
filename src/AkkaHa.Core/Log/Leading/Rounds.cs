using System.Collections.Immutable;

namespace AkkaHa.Core.Log.Leading;

/// <summary>Numbered rounds. A majority that answers a round had promised no higher epoch when it was sent.</summary>
/// <param name="Newest">The newest round; 0 before the first.</param>
/// <param name="StartedAt">When it was sent.</param>
/// <param name="MajorityAt">When the newest round that a majority answered was sent; null while there is none.</param>
internal sealed record Rounds(long Newest = 0, TimeSpan StartedAt = default, TimeSpan? MajorityAt = null)
{
    private ImmutableList<(long Number, TimeSpan StartedAt)> Open { get; init; } = [];

    public Rounds Start(TimeSpan now, int maxOpen)
    {
        var open = Open.Add((Newest + 1, now));
        return new Rounds(Newest + 1, now, MajorityAt) { Open = open.Count > maxOpen ? open.RemoveAt(0) : open };
    }

    /// <summary>A majority has answered this round or a later one.</summary>
    public Rounds Answered(long round) => Open.FindLastIndex(r => r.Number <= round) is >= 0 and var index
        ? this with { MajorityAt = Open[index].StartedAt, Open = Open.RemoveRange(0, index + 1) }
        : this;
}
