namespace AkkaHa.Core.Model;

/// <summary>
/// The start and shutdown settings that a guest has on its platform. Its own properties override them.
/// </summary>
/// <param name="Order">Its boot order; null for none.</param>
/// <param name="Up">How long guests with a later boot order wait after it has started.</param>
/// <param name="Down">How long it may take to shut down; null for the platform's default.</param>
public sealed record PlatformStartup(int? Order, TimeSpan Up, TimeSpan? Down)
{
    internal static int? OrderOf(ResourceDefinition guest) => guest.BootOrder ?? guest.Driver?.Startup?.Order;

    /// <summary>The stop timeout that applies to a guest; null for the node's setting.</summary>
    internal static TimeSpan? StopTimeoutOf(ResourceDefinition guest) =>
        guest.StopTimeout ?? guest.Driver?.Startup?.Down;
}
