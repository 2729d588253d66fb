using System.Globalization;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Tests.Fencing.Watchdog;

/// <summary>A file that behaves like the kernel's watchdog device; when it expires, a file appears.</summary>
internal sealed class FuseWatchdog : IAsyncDisposable
{
    private readonly FuseProgram _fuse;

    private FuseWatchdog(TempFolder folder, FuseProgram fuse)
    {
        Folder = folder;
        _fuse = fuse;
    }

    public TempFolder Folder { get; }

    public string Device => Folder["mnt/watchdog"];

    public bool HasFired => File.Exists(Folder["fired"]);

    /// <summary>Whether it is armed, disarmed or has fired, and how often it was fed.</summary>
    private (string Stage, int Feeds) State => File.ReadAllText(Folder["mnt/state"]).Split(' ') is [var state, var feeds]
        ? (state, int.Parse(feeds, CultureInfo.InvariantCulture))
        : throw new InvalidOperationException("The FUSE watchdog does not tell its state.");

    public int Feeds => State.Feeds;

    public List<int> Keepers => WatchdogFacts.HoldersOf(Device).FindAll(DeviceKeeper.IsKeeper);

    public static async Task<FuseWatchdog> StartAsync(bool canDisarm = true, string? identity = null)
    {
        var folder = new TempFolder();
        string[] options =
            [.. canDisarm ? [] : (string[])["nowayout"], .. identity is null ? [] : (string[])["-i", identity]];
        var expiry = $"touch {folder["fired"]}";
        return new(folder, await FuseProgram.StartAsync(folder, "fusewd", folder["mnt"], expiry, "watchdog", options));
    }

    /// <summary>Waits for the given number of further feeds.</summary>
    public async Task FedAsync(int times)
    {
        var enough = Feeds + times;
        await Real.EventuallyAsync(() => Feeds, feeds => feeds >= enough, "the feeding of the watchdog");
    }

    /// <summary>
    /// Waits until it has stopped. A FUSE server learns of a close slightly after the caller returns.
    /// </summary>
    public async Task DisarmedAsync() =>
        Assert.Equal("disarmed", await Real.EventuallyAsync(() => State.Stage, stage => stage != "armed", "the disarming of the watchdog"));

    public Task FiredAsync() => Real.EventuallyAsync(() => HasFired, fired => fired, "the watchdog's firing");

    /// <summary>
    /// Reopens the device after a close. A FUSE server learns of the close slightly after the caller returns.
    /// </summary>
    public async Task<LinuxWatchdog> ReopenAsync(TimeSpan timeout)
    {
        LinuxWatchdog? opened = null;
        await Real.EventuallyAsync(
            () =>
            {
                try
                {
                    opened = LinuxWatchdog.Open(Device, timeout);
                }
                catch (IOException)
                {
                    // Still in use.
                }
                return opened is not null;
            }, free => free, "the release of the device");
        return opened!;
    }

    public async ValueTask DisposeAsync()
    {
        Keepers.ForEach(keeper => WatchedProcess.Open(keeper)?.Kill());
        await _fuse.DisposeAsync();
        Folder.Dispose();
    }
}
