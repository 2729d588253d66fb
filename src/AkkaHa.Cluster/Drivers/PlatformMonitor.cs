using AkkaHa.Devices.Host.Hypervisors;

namespace AkkaHa.Cluster.Drivers;

/// <summary>Polls a platform's problems on this node.</summary>
internal sealed class PlatformMonitor(DriverContext node, ISharedDefinitions platform)
{
    private static readonly TimeSpan _poll = TimeSpan.FromSeconds(1);

    public IReadOnlyList<PlatformProblem> Problems { get; private set; } = [];

    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(_poll, node.Time, stop).ConfigureAwait(false);
            Problems = await platform.InspectAsync(stop).ConfigureAwait(false);
        }
    }
}
