using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Reload;

/// <summary>Polls the platform's storages, and reloads the node when they change.</summary>
internal sealed class PlatformStorageMonitor(IClusterPlatform platform, ConfigStore store, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(10);

    private readonly DeviceThread _thread = new("platform storages");
    private string? _followed;

    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(Interval, time, stop).ConfigureAwait(false);
            // The last known storages stay. A platform that is down is a problem of its own.
            await PollAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task PollAsync(CancellationToken stop)
    {
        var text = await _thread.RunAsync(() => PlatformStorages.Read(platform), ReadTimeout, time, stop)
            .ConfigureAwait(false);
        if (text == _followed)
            return;
        _followed = await store.RunAsync(() =>
        {
            store.Follow(text);
            return text;
        }).ConfigureAwait(false);
    }
}
