namespace AkkaHa.Devices.Hypervisors;

/// <summary>
/// Expires when a host that shuts down has no time left for live migrations. They fail at once from then on, and the
/// cluster falls back to stopping the guests and starting them elsewhere.
/// </summary>
public sealed class MigrationDeadline
{
    private volatile bool _hasExpired;

    /// <summary>Whether the time is up.</summary>
    public bool HasExpired => _hasExpired;

    /// <summary>Marks the deadline as expired.</summary>
    public void Expire() => _hasExpired = true;
}
