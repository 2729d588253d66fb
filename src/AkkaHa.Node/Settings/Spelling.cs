namespace AkkaHa.Node.Settings;

/// <summary>Suggests corrections for misspelled words.</summary>
internal static class Spelling
{
    private const int MaxDistance = 2;

    /// <summary>The most similar word; null if none is close.</summary>
    public static string? Nearest(string written, IEnumerable<string> words)
    {
        var typed = Plain(written);
        // Short words get a lower limit, or they would match anything.
        var limit = Math.Min(MaxDistance, (typed.Length + 1) / 2 - 1);
        var near = words.Select(word => (Word: word, Distance: Distance(typed, Plain(word))))
            .Where(w => w.Distance <= limit).ToList();
        return near.Count > 0 ? near.MinBy(w => w.Distance).Word : null;
    }

    private static string Plain(string word) => word.ToLowerInvariant().Replace('_', '-');

    /// <summary>The edit distance: insertions, deletions, substitutions and adjacent transpositions.</summary>
    private static int Distance(string one, string other)
    {
        var steps = new int[one.Length + 1, other.Length + 1];
        for (var i = 0; i <= one.Length; i++)
        {
            for (var j = 0; j <= other.Length; j++)
            {
                if (i == 0 || j == 0)
                {
                    steps[i, j] = i + j;
                    continue;
                }

                var changed = steps[i - 1, j - 1] + (one[i - 1] == other[j - 1] ? 0 : 1);
                steps[i, j] = Math.Min(changed, Math.Min(steps[i - 1, j], steps[i, j - 1]) + 1);
                if (i > 1 && j > 1 && one[i - 1] == other[j - 2] && one[i - 2] == other[j - 1])
                    steps[i, j] = Math.Min(steps[i, j], steps[i - 2, j - 2] + 1);
            }
        }

        return steps[one.Length, other.Length];
    }
}
