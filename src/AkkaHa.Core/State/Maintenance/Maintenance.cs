namespace AkkaHa.Core.State;

/// <summary>What happens to a node's guests at a planned shutdown or reboot (<c>shutdown-policy</c>).</summary>
internal enum ShutdownPolicy
{
    /// <summary>The default: <see cref="Freeze"/> for a reboot, <see cref="Failover"/> for a shutdown.</summary>
    Conditional,

    /// <summary>They are stopped and stay with the node.</summary>
    Freeze,

    /// <summary>They are stopped and start elsewhere.</summary>
    Failover,

    /// <summary>They move away before the node leaves, and return when it is back.</summary>
    Migrate,
}

/// <summary>The kind of a node's planned departure.</summary>
internal enum LeaveKind
{
    /// <summary>It comes back by itself.</summary>
    Reboot,

    /// <summary>It stays off.</summary>
    Shutdown,
}

/// <summary>A node's announced departure.</summary>
/// <param name="Kind">Reboot or shutdown.</param>
/// <param name="Policy">What happens to its guests; never <see cref="ShutdownPolicy.Conditional"/>.</param>
internal sealed record Leaving(LeaveKind Kind, ShutdownPolicy Policy)
{
    /// <summary>Resolves the policy for this kind of departure.</summary>
    public static Leaving Of(LeaveKind kind, ShutdownPolicy policy) => new(kind, policy switch
    {
        ShutdownPolicy.Conditional => kind == LeaveKind.Reboot ? ShutdownPolicy.Freeze : ShutdownPolicy.Failover,
        _ => policy,
    });
}
