using System.Diagnostics;

namespace AkkaHa.Benchmarks.Scale;

/// <summary>The cost of decisions in large clusters.</summary>
internal static class ScaleFigures
{
    private const int Rounds = 9;

    // The runtime recompiles hot methods with more optimization.
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(1.5);

    /// <summary>
    /// Milliseconds from the loss of a node until all its guests are ordered elsewhere, including all decisions and
    /// state updates.
    /// </summary>
    public static Task<IReadOnlyList<double>> Recovery(int nodes, int resources, bool isRuled, int zones = 0)
    {
        var world = ScaleWorld.Running(nodes, resources, isRuled);
        world = zones > 0 ? world.Zoned(zones) : world;
        return Samples(world, static one => one.Recover(1), static one => one.Deciding + one.Applying);
    }

    /// <summary>Milliseconds of decisions until all guests found running are adopted.</summary>
    public static Task<IReadOnlyList<double>> Adoption(int nodes, int resources)
    {
        var world = ScaleWorld.Added(nodes, resources, areRunning: true);
        return Samples(world, static one => one.StartAll(), static one => one.Deciding);
    }

    /// <summary>Milliseconds of decisions until all is started.</summary>
    /// <param name="nodes">How many nodes.</param>
    /// <param name="resources">How many resources.</param>
    /// <param name="isThrottled">Whether a bounded number is started on each node at a time, as configured by default; else all at once.</param>
    public static Task<IReadOnlyList<double>> Start(int nodes, int resources, bool isThrottled)
    {
        var world = ScaleWorld.Added(nodes, resources, areRunning: false);
        return Samples(isThrottled ? world : world.Unthrottled(), static one => one.StartAll(), static one => one.Deciding);
    }

    /// <summary>Megabytes (10^6) used by the committed state of the given number of resources.</summary>
    public static Task<IReadOnlyList<double>> Memory(int nodes, int resources)
    {
        var before = GC.GetTotalMemory(forceFullCollection: true);
        var state = ScaleWorld.Running(nodes, resources).State;
        var after = GC.GetTotalMemory(forceFullCollection: true);
        GC.KeepAlive(state);
        return Task.FromResult<IReadOnlyList<double>>([(after - before) / 1e6]);
    }

    private static Task<IReadOnlyList<double>> Samples(ScaleWorld world, Action<ScaleWorld> act, Func<ScaleWorld, TimeSpan> cost)
    {
        var samples = new List<double>();
        for (var start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < WarmUp;)
            act(world.Copy());
        for (var round = 0; round < Rounds; round++)
        {
            var copy = world.Copy();
            act(copy);
            samples.Add(cost(copy).TotalMilliseconds);
        }

        return Task.FromResult<IReadOnlyList<double>>(samples);
    }
}
