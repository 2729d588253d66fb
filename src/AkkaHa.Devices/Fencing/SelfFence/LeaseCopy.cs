using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Fencing.SelfFence;

/// <summary>
/// A second copy of the lease file, on disk, where service managers do not delete it. That disk may hang without
/// affecting the lease.
/// </summary>
/// <param name="folder">A directory for this boot.</param>
/// <param name="time">The clock.</param>
internal sealed class LeaseCopy(string folder, TimeProvider time)
{
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(1);

    // One write at a time, so that an older lease cannot overwrite a newer one.
    private readonly DeviceThread _thread = new("the copy of the lease", abandonedLimit: 1);

    internal string DirectoryPath => folder;

    /// <summary>
    /// Whether it gets every renewal, which wears the disk. That is only needed if a crash empties the run directory.
    /// </summary>
    internal bool FollowsRenewals { get; init; } = true;

    /// <summary>Whether the daemon's unit says that it preserves a run directory.</summary>
    internal static bool IsPreserved(string runDirectory) =>
        Environment.GetEnvironmentVariable("AKKAHA_PRESERVED_DIRECTORY") is { Length: > 0 } preserved
        && Mounts.Contains(preserved, runDirectory);

    /// <summary>
    /// Starts a write, or skips it if the previous one is still running. The next renewal writes again.
    /// </summary>
    internal void Begin(Action<string> write) =>
        _ = WriteAsync(write).ContinueWith(
            task => task.Exception,
            CancellationToken.None,
            TaskContinuationOptions.OnlyOnFaulted,
            TaskScheduler.Default);

    internal Task WriteAsync(Action<string> write) => _thread.RunAsync(
        () =>
        {
            write(folder);
            return true;
        },
        WriteTimeout,
        time);
}
