using System.Text.Json;

namespace AkkaHa.Benchmarks;

/// <summary>Runs measurements and prints one line of JSON for each.</summary>
internal static class Measurement
{
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(120);

    /// <summary>
    /// Runs the named measurements, or all. The value is the median of the samples, and the other fields give their
    /// spread.
    /// </summary>
    /// <returns>The exit code: 0 if every figure could be measured.</returns>
    public static async Task<int> Run(IReadOnlyCollection<string> names)
    {
        var unknown = names.Where(name => Figures.All.All(figure => !IsMeant(figure, name))).ToArray();
        if (unknown.Length > 0)
        {
            Console.Error.WriteLine($"No figure is called {string.Join(", ", unknown)}. There are: {string.Join(", ", Figures.All.Select(figure => figure.Name))}.");
            return 2;
        }

        var failed = 0;
        foreach (var figure in Figures.All.Where(figure => names.Count == 0 || names.Any(name => IsMeant(figure, name))))
        {
            if (!await TryMeasure(figure))
                failed++;
        }

        return failed == 0 ? 0 : 1;
    }

    private static bool IsMeant(Figure figure, string name) => figure.Name == name || figure.Name.StartsWith(name + "-", StringComparison.Ordinal);

    private static async Task<bool> TryMeasure(Figure figure)
    {
        try
        {
            // The garbage of one measurement must not be collected during the next.
            GC.Collect();
            var samples = (await Task.Run(figure.Measure).WaitAsync(Longest)).Order().ToArray();
            var (worst, best) = figure.MoreIsBetter ? (samples[0], samples[^1]) : (samples[^1], samples[0]);
            Print(new
            {
                figure = figure.Name,
                value = Rounded((samples[(samples.Length - 1) / 2] + samples[samples.Length / 2]) / 2),
                unit = figure.Unit,
                best = Rounded(best),
                worst = Rounded(worst),
                samples = samples.Length,
            });
            return true;
        }
        catch (Exception failure)
        {
            Print(new { figure = figure.Name, value = (double?)null, unit = figure.Unit, error = $"{failure.GetType().Name}: {failure.Message}" });
            return false;
        }
    }

    private static void Print(object line)
    {
        Console.Out.WriteLine(JsonSerializer.Serialize(line));
        Console.Out.Flush();
    }

    private static double Rounded(double value) => Math.Abs(value) >= 1000 ? Math.Round(value) : Math.Round(value, 3);
}
