namespace AkkaHa.Core.Model;

/// <summary>The conflicts recorded on the disks of all canaries.</summary>
/// <param name="Drill">The log index of the drill for which they were read.</param>
/// <param name="IsOver">Whether they were read after the fault rather than before it.</param>
/// <param name="Conflicts">The foreign writes that canaries have ever detected; null if a disk is unreadable.</param>
/// <param name="Problem">Why a disk is unreadable; empty if all were read.</param>
internal sealed record CanaryCount(long Drill, bool IsOver, long? Conflicts, string Problem);
