using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.SelfFence;

/// <summary>
/// Where the end of a lease is kept a second time: on a disk, which service managers do not empty, and which may hang while the lease goes on.
/// </summary>
/// <param name="folder">A folder of this boot.</param>
/// <param name="time">The clock.</param>
public sealed class LeaseCopy(string folder, TimeProvider time)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    // One at a time, so that no older one comes after a newer.
    private readonly DeviceThread _thread = new("the copy of the lease", abandonedLimit: 1);

    internal string Folder => folder;

    /// <summary>Begins to write. Where the one before is still under way it is left out: the next renewal brings a newer one.</summary>
    internal void Begin(Action<string> write) =>
        _ = WriteAsync(write).ContinueWith(task => task.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);

    internal Task WriteAsync(Action<string> write) => _thread.RunAsync(
        () =>
        {
            write(folder);
            return true;
        },
        Patience,
        time);
}
