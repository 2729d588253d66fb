using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>Asks a loop device for its file, whose path in sysfs may lead nowhere.</summary>
internal static class LoopDevice
{
    // LOOP_GET_STATUS64, and struct loop_info64 in words. It begins with the device, the inode and the device it is.
    private const uint GetStatus = 0x4C05;
    private const int StatusLength = 29;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    // The kernel asks the file system. NFS answers from its cache, but CIFS and FUSE may hang.
    private static readonly DeviceThread Thread = new("loop-status", abandonedLimit: 2);

    /// <summary>Null if the device does not answer.</summary>
    public static FileNumbers? BackingOf(string device)
    {
        FileNumbers? backing = null;
        return Thread.EndsWithin(() => backing = Read(device), Timeout) ? backing : null;
    }

    private static unsafe FileNumbers? Read(string device)
    {
        var descriptor = LibC.Open(device, LibC.OReadOnly | LibC.OCloseOnExec, 0);
        if (descriptor < 0)
            return null;
        var status = stackalloc ulong[StatusLength];
        var result = LibC.Ioctl(descriptor, GetStatus, status);
        LibC.Close(descriptor);
        return result == 0 ? new(Decode(status[0]), status[1], status[2] == 0 ? null : Decode(status[2])) : null;
    }

    // The major number has 12 bits, which follow the lowest 8 of the minor number.
    private static DeviceNumber Decode(ulong number) =>
        new((uint)(number >> 8) & 0xfff, (uint)((number & 0xff) | ((number >> 12) & 0xfff00)));
}
