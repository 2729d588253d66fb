namespace AkkaHa.Core.Model.Disks;

/// <summary>The multipath devices that carry a storage.</summary>
/// <param name="Paths">The fewest working paths of any of them; null if that is unknown.</param>
/// <param name="IsWaiting">Whether one has no path, and queues I/O for a limited time.</param>
internal sealed record MultipathState(int? Paths, bool IsWaiting);
