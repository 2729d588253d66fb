namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>Where a guest's writes go. The default value stands for this host.</summary>
/// <param name="Obstacle">Why a hold cannot stop them, as a phrase; null if it can.</param>
/// <param name="Server">The NFS server that gets them, if any.</param>
internal readonly record struct WriteTarget(string? Obstacle, NfsServer? Server = null)
{
    /// <summary>Completes an obstacle such as "on cifs" with what is there.</summary>
    public WriteTarget As(string subject) => Obstacle is null ? this : new($"{subject} is {Obstacle}");
}
