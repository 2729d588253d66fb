using System.Globalization;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>Parses a set of CPUs or NUMA nodes, such as <c>1-4,^3,6</c>.</summary>
internal static class IdSet
{
    private const long MaxId = 16384;

    public static SortedSet<long> Parse(string set)
    {
        SortedSet<long> ids = [];
        foreach (var part in set.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            var range = part.TrimStart('^').Split('-');
            for (var id = Number(range[0]); id <= Math.Min(Number(range[^1]), MaxId); id++)
                _ = part.StartsWith('^') ? ids.Remove(id) : ids.Add(id);
        }

        return ids;
    }

    private static long Number(string text) =>
        long.TryParse(text.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
