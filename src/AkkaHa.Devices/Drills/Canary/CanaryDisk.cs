using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Ceph;

namespace AkkaHa.Devices.Drills.Canary;

/// <summary>A run of consecutive states from one writer.</summary>
/// <param name="Writer">The node.</param>
/// <param name="FirstCounter">The first of its states that the ring still holds.</param>
/// <param name="LastCounter">The last one.</param>
internal sealed record CanaryStretch(string Writer, uint FirstCounter, uint LastCounter);

/// <summary>The content of a canary's disk: who wrote, how often, and whether two ever wrote at once.</summary>
/// <param name="State">The current state; null if no canary ever ran from the disk.</param>
/// <param name="Writers">The writers in order, as far back as the ring goes.</param>
internal sealed record CanaryReport(CanaryState? State, IReadOnlyList<CanaryStretch> Writers);

internal static class CanaryDisk
{
    private const long SizeBytes = 1024 * 1024;
    private const string BootSectorResource = "AkkaHa.Devices.Canary.canary.bin";

    /// <summary>The assembled guest: one boot sector.</summary>
    public static byte[] BootSector()
    {
        using var resource = typeof(CanaryDisk).Assembly.GetManifestResourceStream(BootSectorResource)
            ?? throw new InvalidOperationException($"The resource {BootSectorResource} is missing from the assembly.");
        var sector = new byte[CanaryState.SectorSize];
        resource.ReadExactly(sector);
        return sector;
    }

    /// <summary>Creates a 1 MiB disk that boots the canary, replacing any existing file.</summary>
    public static void Create(string path)
    {
        using var disk = new FileStream(path, FileMode.Create, FileAccess.Write);
        disk.Write(BootSector());
        disk.SetLength(SizeBytes);
        disk.Flush(flushToDisk: true);
    }

    /// <summary>Creates a disk if none exists. An existing canary disk is kept.</summary>
    /// <exception cref="IOException">Another file has that path.</exception>
    public static void CreateNew(string path)
    {
        if (!Path.Exists(path))
            Create(path);
        else if (!IsCanary(path))
            throw new IOException($"{path} already exists and is not a canary disk; nothing was written.");
    }

    /// <summary>Reads a disk; it may be in use.</summary>
    /// <exception cref="IOException">The disk cannot be read or is too small.</exception>
    public static CanaryReport Read(string path)
    {
        using var disk = SharedFile.Open(path);
        var bytes = new byte[CanaryState.DiskSize];
        for (var done = 0; done < bytes.Length;)
        {
            var count = RandomAccess.Read(disk, bytes.AsSpan(done), done);
            if (count == 0)
                throw new EndOfStreamException(
                    $"{path} is too small for a canary's disk: {done} bytes, expected {bytes.Length}.");
            done += count;
        }
        return Parse(bytes);
    }

    /// <summary>Creates an RBD image that boots the canary; one that does so already is kept.</summary>
    /// <exception cref="IOException">Another image has that name, or Ceph refuses.</exception>
    public static void CreateNew(RbdImage image)
    {
        var boot = BootSector();
        if (!image.TryCreate(SizeBytes, boot) && !IsBootSector(image.Read(boot.Length)))
            throw new IOException($"The image {image} exists and is not a canary's disk; nothing was written.");
    }

    /// <summary>Reads an RBD image; it may be in use.</summary>
    /// <exception cref="IOException">The image cannot be read or is too small.</exception>
    public static CanaryReport Read(RbdImage image) =>
        image.Read((int)CanaryState.DiskSize) is { LongLength: CanaryState.DiskSize } bytes
            ? Parse(bytes)
            : throw new EndOfStreamException($"The image {image} is too small for a canary's disk.");

    public static CanaryReport Parse(byte[] bytes)
    {
        var state = CanaryState.Read(Sector(bytes, CanaryState.StateSector));
        return new CanaryReport(state, state is null ? [] : Stretches(bytes, state));
    }

    private static bool IsCanary(string path)
    {
        using var disk = SharedFile.Open(path);
        var sector = new byte[CanaryState.SectorSize];
        return RandomAccess.Read(disk, sector, 0) == sector.Length && IsBootSector(sector);
    }

    // Its messages also identify the canaries of earlier versions.
    public static bool IsBootSector(ReadOnlySpan<byte> sector) => sector.IndexOf("BOOT \0CONFLICT \0"u8) >= 0;

    private static ReadOnlySpan<byte> Sector(byte[] disk, long index) =>
        disk.AsSpan((int)(index * CanaryState.SectorSize), CanaryState.SectorSize);

    private static List<CanaryStretch> Stretches(byte[] disk, CanaryState present)
    {
        var stretches = new List<CanaryStretch>();
        var first = present.Counter >= CanaryState.RingLength ? present.Counter - CanaryState.RingLength + 1 : 1;
        for (var counter = first; counter <= present.Counter; counter++)
        {
            // A guest writes its state sector before the ring, so the ring may not have the newest state yet.
            var state = counter == present.Counter
                ? present
                : CanaryState.Read(Sector(disk, CanaryState.RingSectorOf(counter)));
            if (state is null || state.Counter != counter)
                continue;
            if (stretches.Count > 0 && stretches[^1].Writer == state.Writer)
                stretches[^1] = stretches[^1] with { LastCounter = counter };
            else
                stretches.Add(new CanaryStretch(state.Writer, counter, counter));
        }
        return stretches;
    }
}
