using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Storage.San;

/// <summary>Checks that a disk can be overwritten without a loss.</summary>
internal static class EmptyDisk
{
    // The whole device is read, because a guest's data can be anywhere on it.
    private const long MaxBytes = 8L << 30;
    private const int ChunkBytes = 1 << 20;
    private const int OExclusive = 0x80;
    private const int Busy = 16;

    /// <summary>Opens the device exclusively.</summary>
    public static IDisposable Claim(string path)
    {
        try
        {
            return SharedFile.OpenDirect(path, LibC.OReadOnly | OExclusive);
        }
        catch (IOException e) when (e.HResult == Busy)
        {
            throw new IOException(
                $"{path} is mounted, or is part of a volume group or multipath device. Nothing was written.", e);
        }
    }

    /// <summary>Why the disk must not be written, with a remedy; null if it is empty.</summary>
    public static string? Refusal(IDiskBlocks disk, long bytes)
    {
        if (bytes is < ChunkBytes or > MaxBytes)
            return "it must have between 1 MiB and 8 GiB. Create a small LUN or volume.";
        using var buffer = new AlignedBuffer(ChunkBytes);
        for (long offset = 0; offset < bytes; offset += ChunkBytes)
        {
            var chunk = buffer.Bytes[..(int)Math.Min(ChunkBytes, bytes - offset)];
            disk.Read(offset, chunk);
            if (chunk.IndexOfAnyExcept((byte)0) is >= 0 and var index)
            {
                return FormattableString.Invariant($"it holds data at byte {offset + index}. ")
                    + $"If nothing needs that data, erase it first: blkdiscard --zeroout {disk.Path}";
            }
        }

        return null;
    }
}
