using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Storage;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// Owner records that refuse nothing, so that they hide no mistake of the cluster. Taking them is the first thing that
/// a start does to a disk.
/// </summary>
internal sealed class SimulatedOwnership(Machine machine, Coroutines process) : IDiskOwnership
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(50);

    // How long an arrived guest waits for a hung storage before it resumes without its records.
    private static readonly TimeSpan StorageTimeout = TimeSpan.FromSeconds(20);

    public Task<OwnershipOutcome?> TakeAsync(
        VmDefinition definition, Token token, bool arrives, CancellationToken cancellationToken = default) =>
        process.Run<OwnershipOutcome?>(async () =>
        {
            machine.World.Oracles.StartBegins(machine, definition, token);
            var end = machine.World.Elapsed + StorageTimeout;
            while (arrives && machine.Storage == StorageState.Hanging && machine.World.Elapsed < end)
            {
                await process.Delay(Poll);
                cancellationToken.ThrowIfCancellationRequested();
            }

            return null;
        });

    public Task<string?> WrongDiskAsync(
        VmDefinition definition, Predicate<OwnershipRecord> isCurrent, CancellationToken cancellationToken = default) =>
        Task.FromResult<string?>(null);

    public void Forget(OwnershipRecord holder)
    {
    }

    public void Join(Guid cluster)
    {
    }
}
