using System.Runtime.InteropServices;
using System.Text;
using AkkaHa.Core.Model;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>
/// Checksums for small files, in an extended attribute. The content keeps its format, so shell hooks and the programs
/// of earlier releases still read it. A file without the attribute counts as intact.
/// </summary>
internal static unsafe partial class CheckedFile
{
    private const string Attribute = "user.akkaha.crc32c";

    /// <summary>Records the checksum, unless the file system has no extended attributes or no space.</summary>
    public static void Seal(SafeFileHandle file, ReadOnlySpan<byte> content)
    {
        var checksum = Checksum.Of(content);
        if (Set(file, Attribute, &checksum, sizeof(uint), 0) != 0)
            _ = Remove(file, Attribute);
    }

    /// <summary>The content; null if it is damaged.</summary>
    /// <exception cref="IOException">It is missing, or cannot be read.</exception>
    public static byte[]? ReadBytes(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0);
        using var content = new MemoryStream();
        file.CopyTo(content);
        var bytes = content.ToArray();
        return ChecksumOf(file.SafeFileHandle) is { } checksum && checksum != Checksum.Of(bytes) ? null : bytes;
    }

    /// <inheritdoc cref="ReadBytes" />
    public static string? ReadText(string path) => ReadBytes(path) is { } bytes ? Encoding.UTF8.GetString(bytes) : null;

    /// <inheritdoc cref="ReadBytes" />
    public static string[]? ReadLines(string path) => ReadText(path) is not { } text ? null
        : text.Length == 0 ? []
        : (text.EndsWith('\n') ? text[..^1] : text).Split('\n');

    /// <summary>Writes in place, which works on a full disk more often than a draft does.</summary>
    public static void OverwriteLines(string path, IEnumerable<string> lines) => AtomicFile.WriteInPlace(
        path, FileMode.Create, Encoding.UTF8.GetBytes(string.Concat(lines.Select(line => line + "\n"))),
        FileStyle.Plain with { IsChecked = true });

    /// <summary>For a reader that treats a damaged file like a malformed one.</summary>
    public static FormatException Damaged(string path) => new($"{path} does not match its checksum");

    /// <summary>Whether a file has a checksum. It is not opened, which could release this process's locks.</summary>
    public static bool IsSealed(string path) => Size(path, Attribute, null, 0) >= 0;

    private static uint? ChecksumOf(SafeFileHandle file)
    {
        uint checksum;
        return Get(file, Attribute, &checksum, sizeof(uint)) == sizeof(uint) ? checksum : null;
    }

    [LibraryImport("libc", EntryPoint = "fsetxattr", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Set(SafeFileHandle file, string name, void* value, nint size, int flags);

    [LibraryImport("libc", EntryPoint = "fgetxattr", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint Get(SafeFileHandle file, string name, void* value, nint size);

    [LibraryImport("libc", EntryPoint = "lgetxattr", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint Size(string path, string name, void* value, nint size);

    [LibraryImport("libc", EntryPoint = "fremovexattr", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Remove(SafeFileHandle file, string name);
}
