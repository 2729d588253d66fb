using Akka.Persistence;
using Akka.Persistence.Snapshot;

namespace AkkaHa.Simulation.Persistence;

/// <summary>A snapshot store on the machine's simulated disk.</summary>
internal sealed class SimulatedSnapshotStore : SnapshotStore
{
    private readonly SimulatedDiskSetup _setup = SimulatedDiskSetup.Of(Context.System);

    private List<(SnapshotMetadata Metadata, object Snapshot)> Snapshots => _setup.Disk.Snapshots;

    protected override Task<SelectedSnapshot?> LoadAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken stop)
    {
        var newest = Snapshots.Where(s => s.Metadata.PersistenceId == persistenceId
                && s.Metadata.SequenceNr <= criteria.MaxSequenceNr && s.Metadata.SequenceNr >= criteria.MinSequenceNr)
            .OrderByDescending(s => s.Metadata.SequenceNr).FirstOrDefault();
        return Task.FromResult(newest.Metadata is null
            ? null
            : new SelectedSnapshot(newest.Metadata, StoredBytes.Decode(newest.Snapshot)));
    }

    protected override Task SaveAsync(SnapshotMetadata metadata, object snapshot, CancellationToken stop) =>
        _setup.Process.Run(async () =>
        {
            await _setup.Process.Delay(_setup.Disk.WriteTime());
            if (_setup.Disk.Health is DiskHealth.Full or DiskHealth.Broken)
                throw new IOException("no space left on device");
            Snapshots.RemoveAll(s =>
                s.Metadata.PersistenceId == metadata.PersistenceId && s.Metadata.SequenceNr == metadata.SequenceNr);
            Snapshots.Add((metadata, snapshot));
        });

    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken stop)
    {
        Snapshots.RemoveAll(s => s.Metadata.PersistenceId == metadata.PersistenceId && s.Metadata.SequenceNr == metadata.SequenceNr);
        return Task.CompletedTask;
    }

    protected override Task DeleteAsync(string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken stop)
    {
        Snapshots.RemoveAll(s => s.Metadata.PersistenceId == persistenceId
            && s.Metadata.SequenceNr <= criteria.MaxSequenceNr && s.Metadata.SequenceNr >= criteria.MinSequenceNr);
        return Task.CompletedTask;
    }
}
