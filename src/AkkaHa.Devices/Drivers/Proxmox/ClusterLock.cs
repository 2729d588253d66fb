using System.Runtime.InteropServices;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>A cluster-wide lock of Proxmox's tools: a directory in pmxcfs, which expires after 120 s.</summary>
internal sealed class ClusterLock(ProxmoxHost host, string name)
{
    private const uint Mode = 0b111_000_000;

    private string Path => $"{host.Etc}/priv/lock/{name}";

    /// <summary>False while someone else holds it.</summary>
    /// <exception cref="IOException">pmxcfs does not answer, or has no quorum.</exception>
    public bool TryTake()
    {
        if (LibC.Mkdir(Path, Mode) == 0)
            return true;
        var errno = Marshal.GetLastPInvokeError();
        if (errno != LibC.EExist)
            throw new IOException($"{Path} cannot be created: {LibC.Describe(errno)}");
        try
        {
            // This asks pmxcfs to delete the lock if it has expired.
            Directory.SetLastWriteTimeUtc(Path, DateTime.UnixEpoch);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It has not expired, or has just been released.
        }

        return false;
    }

    public void Release() => Directory.Delete(Path);
}
