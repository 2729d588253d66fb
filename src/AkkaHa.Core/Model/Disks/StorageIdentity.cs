namespace AkkaHa.Core.Model.Disks;

/// <summary>Something of a node that a storage would keep waiting for after the node has lost power.</summary>
internal abstract record StorageIdentity(string Storage);

/// <summary>The log stores the numbers.</summary>
internal enum CephRole
{
    /// <summary>A CephFS mount or a mapped RBD image, named by its address and nonce.</summary>
    Client = 1,

    /// <summary>Named by its number.</summary>
    Osd = 2,

    Monitor = 3,

    /// <summary>A metadata server, named by its global ID.</summary>
    Mds = 4,
}

/// <summary>
/// A Ceph client or daemon on a node. Except for a monitor, it names one run of that program, and none of a later boot.
/// </summary>
internal sealed record CephIdentity(string Storage, CephRole Role, string Name) : StorageIdentity(Storage)
{
    /// <summary>The epoch in which an OSD came up, since it keeps its number through a restart.</summary>
    public long UpFrom { get; init; }

    /// <summary>Where a monitor listens, as IP:PORT, separated by spaces.</summary>
    public string Endpoints { get; init; } = "";
}
