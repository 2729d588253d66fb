using System.Collections.Immutable;
using AkkaHa.Core.Model.Disks;

namespace AkkaHa.Protocol.Lrm;

/// <summary>A node tells the others the highest marks that it knows for a storage.</summary>
/// <param name="Cluster">The cluster whose marks they are.</param>
/// <param name="Storage">The storage.</param>
/// <param name="Marks">The marks, also those of nodes that are dead.</param>
/// <param name="Advanced">The series that the sender has just advanced, if any.</param>
internal sealed record KnownMarks(Guid Cluster, string Storage, ImmutableList<Mark> Marks, MarkSeries? Advanced);
