namespace AkkaHa.Devices.Storage.Ceph;

/// <summary>How a host reaches a Ceph pool. Whatever is null comes from Ceph's own configuration.</summary>
/// <param name="Pool">The pool.</param>
internal sealed record CephAccess(string Pool)
{
    /// <summary>The namespace in the pool; empty for the default one.</summary>
    public string Namespace { get; init; } = "";

    /// <summary>The monitors, in the syntax of <c>mon_host</c>.</summary>
    public string? Monitors { get; init; }

    /// <summary>The user, without <c>client.</c>.</summary>
    public string? User { get; init; }

    /// <summary>The keyring file that holds the user's key.</summary>
    public string? Keyring { get; init; }

    /// <summary>The Ceph configuration file.</summary>
    public string? ConfigFile { get; init; }

    /// <summary><c>POOL</c> or <c>POOL/NAMESPACE</c>.</summary>
    public string PoolSpec => Namespace.Length == 0 ? Pool : $"{Pool}/{Namespace}";
}
