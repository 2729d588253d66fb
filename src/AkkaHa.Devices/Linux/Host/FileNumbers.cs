using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>The major and minor number of a device.</summary>
internal readonly record struct DeviceNumber(uint Major, uint Minor)
{
    public override string ToString() => FormattableString.Invariant($"{Major}:{Minor}");
}

/// <summary>The kernel's identity of a file, independent of its name.</summary>
/// <param name="FileSystem">The device of its file system.</param>
/// <param name="Inode">Its inode number.</param>
/// <param name="Device">The block device that it represents; null for other files.</param>
/// <param name="IsSocket">Whether it is a Unix socket.</param>
internal readonly record struct FileNumbers(
    DeviceNumber FileSystem, ulong Inode, DeviceNumber? Device, bool IsSocket = false)
{
    private const int CurrentDirectory = -100;

    // AT_STATX_DONT_SYNC: these numbers never change, so no file server has to be asked for them.
    private const int AsCached = 0x4000;
    private const uint BasicStats = 0x7ff;
    private const int AnswerLength = 256;
    private const int TypeMask = 0xf000;
    private const int BlockDevice = 0x6000;
    private const int RegularFile = 0x8000;
    private const int Socket = 0xc000;

    /// <summary>The numbers of the file at a path, following links; null if there is none.</summary>
    public static unsafe FileNumbers? Of(string path)
    {
        Span<byte> answer = stackalloc byte[AnswerLength];
        fixed (byte* pointer = answer)
        {
            if (LibC.Statx(CurrentDirectory, path, AsCached, BasicStats, pointer) != 0)
                return null;
        }

        var type = BitConverter.ToUInt16(answer[28..]) & TypeMask;
        return new FileNumbers(
            Numbers(answer[136..]),
            BitConverter.ToUInt64(answer[32..]),
            type == BlockDevice ? Numbers(answer[128..]) : null,
            type == Socket);
    }

    /// <summary>Whether a path leads to a regular file, and not to a device, pipe or directory.</summary>
    public static unsafe bool IsRegular(string path)
    {
        var answer = stackalloc byte[AnswerLength];
        return LibC.Statx(CurrentDirectory, path, AsCached, BasicStats, answer) == 0
            && (*(ushort*)(answer + 28) & TypeMask) == RegularFile;
    }

    /// <summary>Who owns the file behind a path; null if that cannot be read.</summary>
    public static unsafe (uint User, uint Group)? OwnerOf(string path)
    {
        var answer = stackalloc byte[AnswerLength];
        return LibC.Statx(CurrentDirectory, path, 0, BasicStats, answer) == 0
            ? (*(uint*)(answer + 20), *(uint*)(answer + 24))
            : null;
    }

    private static DeviceNumber Numbers(ReadOnlySpan<byte> at) =>
        new(BitConverter.ToUInt32(at), BitConverter.ToUInt32(at[4..]));
}
