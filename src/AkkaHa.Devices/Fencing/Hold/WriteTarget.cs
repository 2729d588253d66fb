namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>Where a guest's writes go. The default value stands for this host.</summary>
/// <param name="Obstacle">Why a hold cannot stop them, as a phrase; null if it can.</param>
/// <param name="Server">The NFS server that gets them, if any.</param>
internal readonly record struct WriteTarget(string? Obstacle, NfsServer? Server = null)
{
    /// <summary>Whether they reach other hosts only through TCP connections that this host opens.</summary>
    public bool IsOverTcp { get; init; }

    /// <summary>Completes an obstacle such as "on cifs" with what is there.</summary>
    public WriteTarget As(string subject) =>
        Obstacle is null ? this : this with { Obstacle = $"{subject} is {Obstacle}" };
}
