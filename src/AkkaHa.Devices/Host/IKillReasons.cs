namespace AkkaHa.Devices.Host;

/// <summary>A driver knows that it has killed a guest, but not why. This adds the reason to the exit.</summary>
internal interface IKillReasons
{
    /// <summary>Why any guest may be killed from now on without an order of its own; null for no such reason.</summary>
    string? PendingReason { get; set; }
}
