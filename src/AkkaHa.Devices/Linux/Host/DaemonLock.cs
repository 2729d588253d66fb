using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Host;

/// <summary>The exclusive lock of a node's daemon on its data directory: two daemons of one node never run at once. Ends with the process.</summary>
internal sealed class DaemonLock : IDisposable
{
    private readonly LockFile _file;

    private DaemonLock(LockFile file) => _file = file;

    /// <summary>Takes the lock.</summary>
    /// <param name="dataDirectory">The node's data directory; made if it is missing.</param>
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

    /// <summary>Whether a daemon runs that holds the lock.</summary>
    public static bool IsHeld(string dataDirectory)
    {
        try
        {
            using var file = new FileStream(FileIn(dataDirectory), FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            return FileLock.IsTaken(file.SafeFileHandle);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <inheritdoc />
    public void Dispose() => _file.Dispose();

    private static string FileIn(string dataDirectory) => Path.Combine(dataDirectory, "daemon.lock");
}
