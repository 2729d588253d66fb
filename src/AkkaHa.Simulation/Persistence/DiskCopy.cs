using System.Collections.Immutable;
using Akka.Persistence;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Simulation.Persistence;

/// <summary>A backup of a journal and its snapshots, with the highest sequence number ever written.</summary>
internal sealed record DiskCopy(
    ImmutableArray<IPersistentRepresentation> Journal,
    long Highest,
    ImmutableArray<(SnapshotMetadata Metadata, object Snapshot)> Snapshots)
{
    public ImmutableArray<JournalEvent> Events()
    {
        var image = Snapshots.OrderBy(s => s.Metadata.SequenceNr).LastOrDefault();
        var later = Journal.Where(e => e.SequenceNr > (image.Metadata?.SequenceNr ?? 0)).Select(e => e.Payload);
        return [.. (image.Snapshot as ReplicaImage)?.Events ?? [], .. later.OfType<JournalEvent>()];
    }

    public Replica ReplicaOf(NodeName node) => Replica.Recover(node, LogSettings.Default, Events());
}
