using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>Measures what a host and its guests use.</summary>
internal interface ILoadMeter
{
    /// <summary>The load since the previous call; null if there is nothing to compare with yet.</summary>
    Task<NodeLoad?> MeasureAsync(IReadOnlyList<RunningGuest> guests);

    /// <summary>Null if it cannot be measured.</summary>
    Task<MemoryUse?> MeasureMemoryAsync(IReadOnlyList<RunningGuest> guests);
}

/// <summary>Reads the load from <c>/proc</c>, which works for every driver whose guests are processes.</summary>
internal sealed class LoadMeter(NodeName node, TimeProvider time, string proc = "/proc") : ILoadMeter
{
    // Fields of /proc/PID/stat, counted from the one after the command name.
    private const int UserTime = 11, SystemTime = 12, StartTime = 19, ResidentPages = 21;

    private readonly DeviceThread _thread = new("load", abandonedLimit: 1);
    private (long Total, long Idle)? _host;
    private Dictionary<(int Pid, string Start), long> _processes = [];

    /// <inheritdoc cref="MemoryUse.AllowsOvercommit" />
    public bool AllowsOvercommit { get; init; }

    /// <inheritdoc />
    public Task<MemoryUse?> MeasureMemoryAsync(IReadOnlyList<RunningGuest> guests)
    {
        var processes = guests.Where(guest => guest.Id is not null).Select(guest => (guest.Id!.Value, guest.ProcessId));
        MemoryUse? Measure() =>
            new MemoryMeter().Measure(processes) is { } use ? use with { AllowsOvercommit = AllowsOvercommit } : null;
        return _thread.RunAsync(Measure, TimeSpan.FromSeconds(5), time);
    }

    /// <inheritdoc />
    public Task<NodeLoad?> MeasureAsync(IReadOnlyList<RunningGuest> guests) =>
        _thread.RunAsync(() => Measure(guests), TimeSpan.FromSeconds(5), time);

    internal NodeLoad? Measure(IReadOnlyList<RunningGuest> guests)
    {
        var cpus = File.ReadLines($"{proc}/stat").TakeWhile(line => line.StartsWith("cpu", StringComparison.Ordinal)).ToList();
        // The columns from user to steal. Those after them are guest time, which user time includes.
        var ticks = Array.ConvertAll(Fields(cpus[0])[1..9], Number);
        var (before, now) = (_host, (Total: ticks.Sum(), Idle: ticks[3] + ticks[4]));
        if (now.Total <= before?.Total)
            return null;
        _host = now;
        var cores = cpus.Count - 1;
        var coresPerTick = (double)cores / (now.Total - (before?.Total ?? 0));
        var usage = MeasureGuests(guests, coresPerTick);
        if (before is null)
            return null;

        var memory = File.ReadLines($"{proc}/meminfo").Select(Fields).ToDictionary(f => f[0], f => Number(f[1]) / 1024.0);
        var busy = Math.Clamp(cores - ((now.Idle - before.Value.Idle) * coresPerTick), 0, cores);
        return new(node, new(cores, memory["MemTotal:"]), new(busy, memory["MemTotal:"] - memory["MemAvailable:"]), usage);
    }

    private ImmutableSortedDictionary<ResourceId, Usage> MeasureGuests(IReadOnlyList<RunningGuest> guests, double coresPerTick)
    {
        var usage = ImmutableSortedDictionary.CreateBuilder<ResourceId, Usage>();
        var before = _processes;
        _processes = [];
        foreach (var guest in guests)
        {
            if (guest.Id is not { } id || Stat(guest.ProcessId) is not { Length: > ResidentPages } stat)
                continue;
            var process = (guest.ProcessId, stat[StartTime]);
            var ticks = _processes[process] = Number(stat[UserTime]) + Number(stat[SystemTime]);
            var memoryMib = Number(stat[ResidentPages]) * Environment.SystemPageSize / (1024.0 * 1024);
            if (before.TryGetValue(process, out var earlier))
                usage[id] = new((ticks - earlier) * coresPerTick, memoryMib);
        }

        return usage.ToImmutable();
    }

    private string[]? Stat(int pid) =>
        BestEffort.ReadText(FormattableString.Invariant($"{proc}/{pid}/stat")) is { } text
            ? Fields(text[(text.LastIndexOf(')') + 1)..])
            : null;

    private static string[] Fields(string line) => line.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}
