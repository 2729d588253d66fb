namespace AkkaHa.Core.Model.Guests;

/// <summary>What a platform with cluster-wide definitions says about a guest, besides its hardware.</summary>
/// <param name="Name">Its name there. The resource follows a rename, unless an operator has named it.</param>
/// <param name="IsFenceable">
/// Whether the start guard checks its starts, and its own process writes all its volumes through librbd.
/// </param>
/// <param name="HandOverDelay">How long after its node's death the platform lets another node take it.</param>
internal sealed record PlatformFacts(string Name, bool IsFenceable, TimeSpan HandOverDelay)
{
    /// <summary>The block devices that it writes besides the disks of its definition, one path per line.</summary>
    public string BlockDevices { get; init; } = "";
}
