using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage.San;

namespace AkkaHa.Devices.Drills.Canary;

/// <summary>A canary's disk on a LUN or logical volume.</summary>
internal static class CanaryDevice
{
    // Direct I/O needs whole sectors, which may have 4 KiB.
    private const int Size = 1 << 20;

    /// <summary>Reads past this host's cache, which knows nothing of another host's writes.</summary>
    public static CanaryReport Read(string device, long offset) => CanaryDisk.Parse(Start(device, offset));

    /// <summary>Writes a canary to an empty device. An existing canary disk is kept.</summary>
    /// <exception cref="IOException">It holds other data.</exception>
    public static void CreateNew(string path)
    {
        var device = BlockDevice.At(path) ?? throw new IOException($"{path} is not a block device on this host.");
        if (device.Bytes >= Size && CanaryDisk.IsBootSector(Start(path, 0).AsSpan(0, CanaryState.SectorSize)))
            return;
        using var claim = EmptyDisk.Claim(path);
        if (EmptyDisk.Refusal(new DirectDisk(path), device.Bytes) is { } refusal)
            throw new IOException($"{path} is not a canary's disk, and nothing was written: {refusal}");
        Write(path);
    }

    /// <summary>Does the same with a logical volume, which is created if it is missing.</summary>
    public static async Task CreateNewAsync(string path, string group, Lvm lvm)
    {
        var (name, wasActive) = (Path.GetFileName(path), BlockDevice.At(path) is not null);
        var isNew = !wasActive && !(await lvm.VolumesAsync(group).ConfigureAwait(false)).Exists(v => v.Name == name);
        var problem = isNew
            ? await lvm.CreateSmallAsync(group, name).ConfigureAwait(false)
            : await lvm.ActivateAsync(path, wasActive, CancellationToken.None).ConfigureAwait(false);
        if (problem is not null)
            throw new IOException($"{path} is not available: {problem}");
        try
        {
            if (isNew)
                Write(path);
            else
                CreateNew(path);
        }
        finally
        {
            if (!wasActive)
                await lvm.DeactivateAsync(path).ConfigureAwait(false);
        }
    }

    private static byte[] Start(string device, long offset)
    {
        using var buffer = new AlignedBuffer(Size);
        new DirectDisk(device).Read(offset, buffer.Bytes);
        return buffer.Bytes.ToArray();
    }

    private static void Write(string path)
    {
        var (disk, content) = (new DirectDisk(path), new byte[Size]);
        CanaryDisk.BootSector().CopyTo(content, 0);
        disk.Write(0, content);
        disk.Close();
    }
}
