using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Storage;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>The state of the shared storage, as one machine sees it.</summary>
internal enum StorageState
{
    Healthy,

    /// <summary>Every call fails at once.</summary>
    Failing,

    /// <summary>No call returns.</summary>
    Hanging,
}

/// <summary>Probes the storage that holds all simulated disks.</summary>
internal sealed class SimulatedStorageProbe(Machine machine, Coroutines process) : IStorageProbe
{
    public StorageDefinition Storage { get; } = StorageDefinition.Create("shared", StorageType.Nfs, "/shared");

    public Task<ProbeResult> ProbeAsync(TimeSpan deadline, CancellationToken cancellationToken = default) => process.Run(async () =>
    {
        var takes = machine.Storage == StorageState.Hanging
            ? deadline
            : machine.Chance.Span(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(30));
        await process.Delay(takes);
        return machine.Storage switch
        {
            StorageState.Healthy when machine.IsProbeRefused =>
                ProbeResult.Failure(StorageFault.Refused, "permission denied", takes),
            StorageState.Healthy => new ProbeResult(true, takes),
            StorageState.Failing => ProbeResult.Failure(StorageFault.IoError, "input/output error", takes),
            _ => ProbeResult.Failure(StorageFault.Hang, "it does not answer", takes),
        };
    });
}
