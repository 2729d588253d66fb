using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Devices.Storage.Heartbeats;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Storage.Marks;

/// <summary>The nodes' blocks on one storage. A missing block is empty. Calls may hang with the storage.</summary>
internal interface IMarkBlocks
{
    byte[] Read(NodeName node);

    /// <summary>
    /// Reads and writes through one handle. If the mount changed in between, an old copy would get a current mark.
    /// </summary>
    void Update(NodeName node, Func<byte[], byte[]> update);
}

/// <summary>A file for each node. It is overwritten in place, so that none vanishes under a backup.</summary>
internal sealed class FileMarkBlocks(string directory) : IMarkBlocks
{
    public static FileMarkBlocks Open(StorageDefinition storage, string name)
    {
        if (storage.MountProblem() is { } problem)
            throw new IOException(problem);
        // The probe creates this directory, once it knows that the path is no empty mount point.
        var parent = Path.Combine(storage.Path, ".akkaha");
        return Directory.Exists(parent)
            ? new FileMarkBlocks(Path.Combine(parent, name))
            : throw new IOException($"{parent} does not exist");
    }

    public byte[] Read(NodeName node)
    {
        if (TryRead(node) is { } block)
            return block;

        // An NFS client remembers for a minute that a name was missing, unless its directory is opened.
        foreach (var path in new[] { Path.GetDirectoryName(directory)!, directory })
        {
            if (LibC.Open(path, LibC.OReadOnly | LibC.OCloseOnExec, 0) is >= 0 and var descriptor)
                LibC.Close(descriptor);
        }

        return TryRead(node) ?? [];
    }

    public void Update(NodeName node, Func<byte[], byte[]> update)
    {
        const int Flags = LibC.OReadWrite | LibC.OSync;
        Directory.CreateDirectory(directory);
        // A full storage may refuse O_CREAT even for a file that exists.
        using var file = OpenFile(node, File.Exists(PathOf(node)) ? Flags : Flags | LibC.OCreate);
        using var buffer = new AlignedBuffer(HeartbeatFormat.BlockSize);
        update(Read(file)).CopyTo(buffer.Bytes);
        RandomAccess.Write(file, buffer.Bytes, 0);
    }

    private static byte[] Read(SafeFileHandle file)
    {
        using var buffer = new AlignedBuffer(HeartbeatFormat.BlockSize);
        return buffer.Bytes[..RandomAccess.Read(file, buffer.Bytes, 0)].ToArray();
    }

    private byte[]? TryRead(NodeName node)
    {
        try
        {
            using var file = OpenFile(node, LibC.OReadOnly);
            return Read(file);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    private SafeFileHandle OpenFile(NodeName node, int flags)
    {
        try
        {
            return SharedFile.OpenDirect(PathOf(node), flags);
        }
        catch (IOException e) when (e.HResult == LibC.EInval)
        {
            // Some file systems do not support direct I/O.
            return SharedFile.Open(PathOf(node), flags);
        }
    }

    private string PathOf(NodeName node) => Path.Combine(directory, node.Value);
}

/// <summary>An object for each node.</summary>
internal sealed class CephMarkBlocks(CephAccess access, string prefix) : IMarkBlocks
{
    private readonly CephPool _pool = CephPool.Of(access);

    public byte[] Read(NodeName node) => _pool.Read(ObjectOf(node), HeartbeatFormat.BlockSize) ?? [];

    public void Update(NodeName node, Func<byte[], byte[]> update)
    {
        var (name, stored) = (ObjectOf(node), Read(node));
        var next = update(stored);
        if (!(stored.Length == 0 ? _pool.TryCreate(name, next) : _pool.TryWrite(name, 0, stored, next)))
            throw new IOException($"another write has changed {_pool.Describe(name)}");
    }

    private string ObjectOf(NodeName node) => $"akkaha.{prefix}/{node}";
}
