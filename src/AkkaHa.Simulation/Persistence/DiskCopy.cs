using System.Collections.Immutable;
using Akka.Persistence;

namespace AkkaHa.Simulation.Persistence;

/// <summary>A backup of a journal and its snapshots, with the highest sequence number ever written.</summary>
internal sealed record DiskCopy(
    ImmutableArray<IPersistentRepresentation> Journal,
    long Highest,
    ImmutableArray<(SnapshotMetadata Metadata, object Snapshot)> Snapshots);
