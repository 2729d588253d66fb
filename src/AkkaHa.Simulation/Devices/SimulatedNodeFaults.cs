using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// The faults that a machine injects into itself for a drill. They end without the help of its daemon.
/// </summary>
internal sealed class SimulatedNodeFaults(Machine machine) : INodeFaults
{
    private static readonly TimeSpan _pause = TimeSpan.FromMilliseconds(500);

    public Task<string?> PartitionAsync(TimeSpan lasts, params IReadOnlyCollection<NodeName> spared)
    {
        var world = machine.World;
        var (boot, until) = (machine.Boot, world.Elapsed + lasts);
        var others = world.Machines.Keys.Where(n => n != machine.Name).Except(spared).ToList();
        foreach (var other in others)
        {
            world.Links.Cut(machine.Name, other);
            world.Links.Cut(other, machine.Name);
        }

        // Firewall rules do not survive a reboot.
        void Poll() => world.Loop.After(_pause, () =>
        {
            if (machine.IsOn && machine.Boot == boot && world.Elapsed < until)
            {
                Poll();
                return;
            }

            foreach (var other in others)
            {
                world.Links.Restore(machine.Name, other);
                world.Links.Restore(other, machine.Name);
            }
        });
        Poll();
        return Task.FromResult<string?>(null);
    }

    Task<string?> INodeFaults.HangAsync(TimeSpan lasts)
    {
        machine.Watchdog.Withhold(lasts);
        return StandStillAsync(lasts);
    }

    public Task<string?> StandStillAsync(TimeSpan lasts)
    {
        var daemon = machine.Daemon;
        machine.World.Loop.After(_pause, () =>
        {
            if (machine.Daemon != daemon)
                return;
            machine.SuspendDaemon();
            machine.World.Loop.After(lasts, () =>
            {
                if (machine.Daemon == daemon)
                    machine.ResumeDaemon();
            });
        });
        return Task.FromResult<string?>(null);
    }
}
