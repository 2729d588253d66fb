using System.Runtime.InteropServices;
using System.Text;
using AkkaHa.Devices.Linux.Processes;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Storage;

/// <summary>An owner record that is one block, overwritten in place with direct I/O under a lock.</summary>
/// <remarks>
/// Clients of GlusterFS and CIFS cache names, and go on reading a file that another client has replaced. On CephFS, a
/// rename takes seconds to become durable. The file never grows, which a full GlusterFS or CephFS would refuse.
/// </remarks>
/// <param name="path">The file.</param>
/// <param name="isOnGluster">Whether it is on GlusterFS, some of whose caches direct I/O does not bypass.</param>
internal sealed partial class LockedRecordFile(string path, bool isOnGluster)
{
    private const int BlockSize = 4096;
    private const int KeepSize = 1;

    /// <summary>The record's text; null if there is none.</summary>
    public string? Read()
    {
        using var file = SharedFile.OpenDirect(path, LibC.OReadWrite);
        return Read(file);
    }

    /// <summary>Updates it like <see cref="IRecordStore.TryUpdate" />.</summary>
    public bool TryUpdate(Func<string?, string?> update)
    {
        using var file = OpenOrCreate();
        // The lock starts after the record, because a lock on CIFS also keeps readers out.
        if (!FileLock.TryTake(file, start: BlockSize))
            return false;
        try
        {
            if (update(Read(file)) is { } text)
                Write(file, text);
            return true;
        }
        finally
        {
            // A FUSE file system learns of the close only some time later.
            FileLock.Release(file, start: BlockSize);
        }
    }

    private SafeFileHandle OpenOrCreate()
    {
        try
        {
            // A full storage may refuse O_CREAT even for a file that exists.
            return SharedFile.OpenDirect(path, LibC.OReadWrite | LibC.OSync);
        }
        catch (FileNotFoundException)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            if (!isOnGluster)
                return SharedFile.OpenDirect(path, LibC.OReadWrite | LibC.OSync | LibC.OCreate);
            CreateBlank();
            return SharedFile.OpenDirect(path, LibC.OReadWrite | LibC.OSync);
        }
    }

    // On a sharded volume, a client that has seen the file empty reads nothing from it for a second.
    private void CreateBlank()
    {
        var draft = $"{path}.{Path.GetRandomFileName()}";
        try
        {
            using (var file = SharedFile.OpenDirect(draft, LibC.OWriteOnly | LibC.OSync | LibC.OCreate))
                Write(file, "");
            if (Link(draft, path) != 0 && Marshal.GetLastPInvokeError() is var errno)
                throw new IOException($"{path} cannot be created: {LibC.Describe(errno)}", errno);
        }
        finally
        {
            BestEffort.Delete(draft);
        }
    }

    private string? Read(SafeFileHandle file)
    {
        // GlusterFS's quick-read serves even direct reads of a small file from its cache, for a second. It drops the
        // file at any fallocate, whatever the result. This one changes neither content nor size.
        if (isOnGluster)
            _ = Allocate(file, KeepSize, 0, 1);
        using var buffer = new AlignedBuffer(BlockSize);
        var text = Encoding.UTF8.GetString(buffer.Bytes[..RandomAccess.Read(file, buffer.Bytes, 0)]).TrimEnd(' ');
        // It is blank between its creation and its first update.
        return text.Length == 0 ? null : text;
    }

    private void Write(SafeFileHandle file, string text)
    {
        using var buffer = new AlignedBuffer(BlockSize);
        buffer.Bytes.Fill((byte)' ');
        if (!Encoding.UTF8.TryGetBytes(text, buffer.Bytes, out _))
            throw new IOException($"{path} has no room for the record; shorten the disk's path");
        RandomAccess.Write(file, buffer.Bytes, 0);
    }

    [LibraryImport("libc", EntryPoint = "link", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Link(string existing, string name);

    [LibraryImport("libc", EntryPoint = "fallocate")]
    private static partial int Allocate(SafeFileHandle file, int mode, long offset, long length);
}
