namespace AkkaHa.Core.Model.Disks;

/// <summary>An image that has a guest's disk in its backing chain, and was written after that disk.</summary>
/// <param name="Path">The image.</param>
/// <param name="WrittenAt">Its modification time.</param>
internal sealed record DiskOverlay(string Path, DateTimeOffset WrittenAt);
