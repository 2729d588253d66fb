namespace AkkaHa.Core.Model;

/// <summary>What the disks of all canaries tell.</summary>
/// <param name="Drill">The drill for which they were read, by its log entry.</param>
/// <param name="IsOver">Whether that was after the fault; else it was before.</param>
/// <param name="Conflicts">How often canaries have found that somebody else wrote on their disks since they exist; null where a disk could not be read.</param>
/// <param name="Problem">Why not; empty where all were read.</param>
public sealed record CanaryCount(long Drill, bool IsOver, long? Conflicts, string Problem);
