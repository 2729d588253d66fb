using System.Runtime.InteropServices;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Storage;

/// <summary>
/// Lets the calling thread access a file as its owner if root is denied, as on an NFS export with <c>root_squash</c>.
/// Dispose it on the same thread, and start no task or process meanwhile: they would inherit the identity.
/// </summary>
internal sealed partial class ShareOwner : IDisposable
{
    private const int Readable = 4;
    private const int Writable = 2;

    private readonly uint _formerUser;
    private readonly uint _formerGroup;

    private ShareOwner(uint user, uint group)
    {
        _formerGroup = FileIdentity.SetFileSystemGroup(group);
        _formerUser = FileIdentity.SetFileSystemUser(user);
    }

    /// <summary>For writing under a storage's <c>.akkaha</c>; null if no switch is needed. May hang.</summary>
    public static ShareOwner? ForRecords(string storagePath)
    {
        var records = Path.Combine(storagePath, ".akkaha");
        return For(Directory.Exists(records) ? records : storagePath, Writable);
    }

    /// <summary>For reading a file; null if no switch is needed. May hang.</summary>
    public static ShareOwner? ForReading(string path) => For(path, Readable);

    public void Dispose()
    {
        _ = FileIdentity.SetFileSystemUser(_formerUser);
        _ = FileIdentity.SetFileSystemGroup(_formerGroup);
    }

    private static ShareOwner? For(string path, int mode)
    {
        var isRootDenied = LibC.GetEffectiveUserId() == 0
            && Access(path, mode) != 0 && Marshal.GetLastPInvokeError() == LibC.EAcces;
        return isRootDenied && OwnerOf(path) is var (user, group) ? new ShareOwner(user, group) : null;
    }

    // Only the owner of a private directory can see who owns the files in it.
    private static (uint User, uint Group)? OwnerOf(string path)
    {
        if (FileNumbers.OwnerOf(path) is { } owner)
            return owner;
        if (Path.GetDirectoryName(path) is not { Length: > 0 } parent || OwnerOf(parent) is not var (user, group))
            return null;
        using var asParent = new ShareOwner(user, group);
        return FileNumbers.OwnerOf(path);
    }

    [LibraryImport("libc", EntryPoint = "access", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Access(string path, int mode);
}
