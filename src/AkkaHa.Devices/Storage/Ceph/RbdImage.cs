namespace AkkaHa.Devices.Storage.Ceph;

/// <summary>An image in a Ceph pool. All calls block, and fail with an <see cref="IOException"/>.</summary>
internal sealed record RbdImage(CephAccess Access, string Name)
{
    public override string ToString() => $"{Access.PoolSpec}/{Name}";

    /// <summary>Creates it with the cluster's default features; false if it exists already.</summary>
    internal bool TryCreate(long sizeBytes, byte[] head) => CephPool.Of(Access).Use(ceph =>
    {
        var defaultOrder = 0;
        var created = LibCeph.CreateImage(ceph.Pool, Name, (ulong)sizeBytes, ref defaultOrder);
        if (created == LibCeph.Exists)
            return false;
        ceph.Check(created, $"create the image {this}");
        ceph.Check(LibCeph.OpenImage(ceph.Pool, Name, out var image, null), $"open the image {this}");
        var written = LibCeph.WriteImage(image, 0, (nuint)head.Length, head);
        var closed = LibCeph.CloseImage(image);
        ceph.Check(written < 0 ? written : closed, $"write the image {this}");
        return true;
    });

    /// <summary>Its first bytes; fewer if it is smaller.</summary>
    internal byte[] Read(int length) => Inspect((ceph, image) =>
    {
        var buffer = new byte[length];
        return buffer[..ceph.Check(LibCeph.ReadImage(image, 0, (nuint)length, buffer), $"read the image {this}")];
    });

    /// <summary>Opens it read-only for a call. That takes no watch or lock, so its writer is undisturbed.</summary>
    internal T Inspect<T>(Func<CephConnection, nint, T> call) => CephPool.Of(Access).Use(ceph =>
    {
        ceph.Check(LibCeph.OpenImageReadOnly(ceph.Pool, Name, out var image, null), $"open the image {this}");
        try
        {
            return call(ceph, image);
        }
        finally
        {
            _ = LibCeph.CloseImage(image);
        }
    });
}
