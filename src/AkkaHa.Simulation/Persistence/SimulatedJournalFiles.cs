using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Log;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Persistence;

/// <summary>Checks and replaces the journal on a machine's simulated disk, for one daemon.</summary>
internal sealed class SimulatedJournalFiles(Machine machine) : IJournalFiles
{
    public string? Damage { get; set; } = machine.Disk.FindDamage();

    public Task CheckAsync()
    {
        Damage ??= machine.Disk.FindDamage();
        return Task.CompletedTask;
    }

    public Task<bool> ReplaceAsync(ReplicaImage image, long sequenceNr)
    {
        if (machine.Disk.Health is DiskHealth.Full or DiskHealth.Broken)
            return Task.FromResult(false);
        machine.World.Trace.Add(machine.Name.Value, "sets its journal aside");
        machine.Disk.Replace(ReplicaActor.Id, image, Math.Max(sequenceNr, 1));
        machine.World.Oracles.Restored(machine, image.Events);
        Damage = null;
        return Task.FromResult(true);
    }

    public Task RepairAsync(ReplicaImage image, long sequenceNr) =>
        machine.Disk.FindDamage() is null ? Task.CompletedTask : ReplaceAsync(image, sequenceNr);
}
