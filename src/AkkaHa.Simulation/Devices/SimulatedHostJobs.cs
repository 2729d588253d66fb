using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.State;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>Maintenance commands that outlive the daemon. <c>upgrade</c> restarts it; <c>broken</c> fails.</summary>
internal sealed class SimulatedHostJobs(Machine machine) : IHostJobs
{
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(4);

    private readonly Dictionary<HostJob, TimeSpan> _started = [];

    public Task<HostJobResult?> PollAsync(HostJob job)
    {
        var world = machine.World;
        if (job.Phase == RollingPhase.Checking)
            return Task.FromResult<HostJobResult?>(new(job.Id, null));
        if (_started.TryAdd(job, world.Elapsed))
            world.Loop.After(TimeSpan.FromMilliseconds(1), () => Start(job));
        var result = new HostJobResult(job.Id, job.Command == "broken" ? "the command failed" : null);
        return Task.FromResult(world.Elapsed - _started[job] < Duration ? null : result);
    }

    private void Start(HostJob job)
    {
        if (!machine.IsOn || machine.Boot != job.Boot)
            return;
        machine.World.Trace.Add(machine.Name.Value, $"maintenance job: {job.Phase}");
        if (job.Phase == RollingPhase.Rebooting)
            machine.Shutdown(isReboot: true);
        else if (job.Command == "upgrade")
            machine.Daemon?.Stop(restartAfter: TimeSpan.FromSeconds(1));
    }
}
