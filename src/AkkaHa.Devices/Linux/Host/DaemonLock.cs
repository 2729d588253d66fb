using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>
/// An exclusive lock on the data directory, which prevents two daemons of one node from running at once. It is released
/// when the process exits.
/// </summary>
internal sealed class DaemonLock : IDisposable
{
    private readonly LockFile _file;

    private DaemonLock(LockFile file) => _file = file;

    /// <summary>Takes the lock, and creates the directory if it is missing.</summary>
    /// <exception cref="InvalidOperationException">Another daemon holds it, or the directory cannot be written.</exception>
    public static DaemonLock Take(string dataDirectory)
    {
        var path = FileIn(dataDirectory);
        try
        {
            Directory.CreateDirectory(dataDirectory);
            if (LockFile.TryTake(path) is { } file)
                return new DaemonLock(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InvalidOperationException($"The data directory {dataDirectory} cannot be used: {e.Message}", e);
        }

        throw new InvalidOperationException($"Another daemon of this node holds {path}; stop it first.");
    }

    public static bool IsHeld(string dataDirectory) => BestEffort.Read(() =>
    {
        using var file = new FileStream(FileIn(dataDirectory), FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        return FileLock.IsTaken(file.SafeFileHandle);
    });

    /// <summary>Whether it is known that no daemon runs. A user who cannot read the directory does not know.</summary>
    public static bool IsFree(string dataDirectory) => BestEffort.Read(() =>
    {
        using var file = new FileStream(FileIn(dataDirectory), FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        return !FileLock.IsTaken(file.SafeFileHandle);
    });

    public void Dispose() => _file.Dispose();

    private static string FileIn(string dataDirectory) => Path.Combine(dataDirectory, "daemon.lock");
}
