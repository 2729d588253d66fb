using System.Collections.Immutable;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Devices.Host.Rehearsals;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>Copies that take fixed times, and touch nothing.</summary>
internal sealed class SimulatedRehearsalHost(Machine machine) : IRehearsalHost
{
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan BootTime = TimeSpan.FromSeconds(20);

    /// <summary>The jobs that have not ended.</summary>
    public List<RehearsalJob> Jobs { get; } = [];

    /// <summary>Replaces the outcome of a job; null for success.</summary>
    public Func<RehearsalJob, RehearsalOutcome?> Script { get; set; } = _ => null;

    public Task<RehearsalOutcome> RunAsync(
        RehearsalJob job, VmDefinition guest, Action<DiskExport> onExported, CancellationToken cancellationToken)
    {
        if (Script(job) is { } scripted)
            return Task.FromResult(scripted);
        var done = new TaskCompletionSource<RehearsalOutcome>();
        Jobs.Add(job);
        cancellationToken.Register(() => End(RehearsalOutcome.Skipped("the CRM has ended it")));
        var started = new RehearsalOutcome(RehearsalVerdict.Passed) { Start = StartTime };
        if (job.Role == RehearsalRole.Export)
            onExported(new(machine.Name.Value, 1, ImmutableSortedDictionary<string, long>.Empty, HasAgent: true));
        else if (job.Disks is null)
            machine.World.Loop.After(StartTime, () => End(started));
        else
            machine.World.Loop.After(StartTime + BootTime, () => End(started with { Boot = BootTime, HasRun = true }));
        return done.Task;

        void End(RehearsalOutcome outcome)
        {
            Jobs.Remove(job);
            done.TrySetResult(outcome);
        }
    }

    public Task<byte[]> ScreenshotAsync(RehearsalId id) => Task.FromException<byte[]>(new FileNotFoundException());
}
