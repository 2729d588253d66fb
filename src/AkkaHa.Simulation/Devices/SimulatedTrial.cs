using AkkaHa.Devices.Host.Standby;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>The trial start of a simulated hypervisor.</summary>
internal sealed class SimulatedTrial(Machine machine, Coroutines process) : IStartTrial
{
    // Guests start from a disk that is not the journal's.
    public IEnumerable<string> Directories() => [];

    public string Conditions() => machine.IsHypervisorSilent
        ? throw new IOException(SimulatedDriver.Silence)
        : $"{machine.IsHypervisorBroken}";

    public Task<string?> RunAsync(CancellationToken cancellationToken) => process.Run(async () =>
    {
        await process.Delay(machine.World.Settings.GuestStartMin);
        return machine.IsHypervisorSilent ? throw new IOException(SimulatedDriver.Silence)
            : machine.IsHypervisorBroken ? "its log daemon is down"
            : null;
    });
}
