using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Storage.Fingerprints;

/// <summary>
/// Hashes read-only images, large ones in the background. A hash is stored until its file changes, so that no guest
/// waits for it after a boot.
/// </summary>
internal sealed class ContentHashes(string directory)
{
    private const int SmallBytes = 16 << 20;
    private const int ChunkBytes = 1 << 20;

    private readonly ConcurrentDictionary<string, string> _entries = new();
    private readonly ConcurrentDictionary<DeviceNumber, bool> _busy = new();
    private readonly ConcurrentDictionary<string, string> _unreadable = new();

    /// <summary>The SHA-256 of a file; null while it is being read. May hang with the file's storage.</summary>
    /// <param name="name">The file's lasting name.</param>
    /// <param name="path">Its path for this process.</param>
    /// <exception cref="IOException">It cannot be read.</exception>
    public string? Of(string name, string path)
    {
        var (stamp, length, fileSystem) = StampOf(path);
        if (_entries.GetOrAdd(name, _ => HintFile.Read(EntryOf(name))).Split(' ') is [var of, var hash] && of == stamp)
            return hash;
        if (length <= SmallBytes)
            return Compute(name, path, stamp);
        if (_unreadable.GetValueOrDefault(name) == stamp)
            throw new IOException($"{path} cannot be read");

        // Guests use the same disk, so it gets one reader at a time.
        if (_busy.TryAdd(fileSystem, true))
            BlockingThreads.Run(ComputeInBackground);
        return null;

        void ComputeInBackground()
        {
            try
            {
                Compute(name, path, stamp);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                _unreadable[name] = stamp;
            }
            finally
            {
                _busy.TryRemove(fileSystem, out _);
            }
        }
    }

    // Not the time of the last status change: libvirt sets the owner of an image at each start.
    private static (string Stamp, long Length, DeviceNumber FileSystem) StampOf(string path)
    {
        using var owner = ShareOwner.ForReading(path);
        using var file = SharedFile.Open(path);
        var (numbers, length) = (FileNumbers.Of(path).GetValueOrDefault(), RandomAccess.GetLength(file));
        var stamp = FormattableString.Invariant($"{numbers.Inode}/{length}/{File.GetLastWriteTimeUtc(file).Ticks}");
        return (stamp, length, numbers.FileSystem);
    }

    private static string Hash(string path)
    {
        using var owner = ShareOwner.ForReading(path);
        using var file = new FileStream(SharedFile.Open(path), FileAccess.Read, ChunkBytes);
        return Convert.ToHexStringLower(SHA256.HashData(file));
    }

    private string? Compute(string name, string path, string stamp)
    {
        var hash = Hash(path);
        if (StampOf(path).Stamp != stamp)
            return null;
        _ = HintFile.WriteAsync(EntryOf(name), _entries[name] = $"{stamp} {hash}");
        return hash;
    }

    private string EntryOf(string name) => Path.Combine(
        directory, "hash-" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)))[..32]);
}
