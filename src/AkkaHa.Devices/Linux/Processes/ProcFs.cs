using System.Globalization;
using System.Text;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>Reads <c>/proc</c>, where a process may vanish at any time.</summary>
internal static class ProcFs
{
    public static IEnumerable<int> ProcessIds() => Directory.EnumerateDirectories("/proc")
        .Select(path =>
            int.TryParse(Path.GetFileName(path), NumberStyles.None, CultureInfo.InvariantCulture, out var id) ? id : 0)
        .Where(id => id > 0);

    public static string PathOf(int pid, string file) => FormattableString.Invariant($"/proc/{pid}/{file}");

    /// <summary>
    /// The result of a read; the default if the process is gone or inaccessible. A shortage of descriptors is thrown,
    /// because it would make every process look gone.
    /// </summary>
    public static T? OrDefault<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException && !FileShortage.IsCauseOf(e))
        {
            return default;
        }
    }

    /// <summary>Null if the process or its descriptor is gone. Each scan reads one for every open file.</summary>
    public static string? LinkTarget(string link)
    {
        // The kernel builds these targets in one page, plus " (deleted)".
        const int MaxBytes = 4096 + 16;
        Span<byte> buffer = stackalloc byte[MaxBytes];
        var length = (int)LibC.ReadLink(link, out buffer[0], MaxBytes);
        return length < 0 ? null : Encoding.UTF8.GetString(buffer[..length]);
    }

    /// <summary>The non-empty entries of <c>cmdline</c> or <c>environ</c>; null if the read fails or hangs.</summary>
    public static string[]? Entries(int pid, string file) =>
        OrDefault(() => ProcessMemory.Read(PathOf(pid, file)))?.Split('\0', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>
    /// Like <see cref="File.ReadAllText(string)"/>, but a short file needs no lock and no buffers. Each scan reads one
    /// for every process.
    /// </summary>
    public static string ReadText(string path)
    {
        const int BufferBytes = 2048;
        if (LibC.Open(path, LibC.OReadOnly | LibC.OCloseOnExec, 0) is >= 0 and var file)
        {
            Span<byte> buffer = stackalloc byte[BufferBytes];
            var length = (int)LibC.Read(file, out buffer[0], BufferBytes);
            _ = LibC.Close(file);
            if (length is >= 0 and < BufferBytes)
                return Encoding.UTF8.GetString(buffer[..length]);
        }

        // This also turns an error into the right exception.
        return File.ReadAllText(path);
    }
}
