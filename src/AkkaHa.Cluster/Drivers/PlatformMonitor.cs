using AkkaHa.Cluster.Events;
using AkkaHa.Devices.Drivers;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Drivers;

/// <summary>Polls a platform's problems on this node, and raises one alert for each that lasts.</summary>
internal sealed class PlatformMonitor(DriverContext node, ISharedDefinitions platform)
{
    private static readonly TimeSpan _poll = TimeSpan.FromSeconds(1);

    // Such problems appear briefly during a boot or a switch between HA managers.
    private static readonly TimeSpan _alertAfter = TimeSpan.FromSeconds(30);

    private Dictionary<PlatformProblem, long?> _unraisedSince = [];

    public IReadOnlyList<PlatformProblem> Problems { get; private set; } = [];

    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(_poll, node.Time, stop).ConfigureAwait(false);
            await PollAsync(stop).ConfigureAwait(false);
        }
    }

    public async Task PollAsync(CancellationToken stop)
    {
        Problems = await platform.InspectAsync(stop).ConfigureAwait(false);
        var now = node.Time.GetTimestamp();
        _unraisedSince =
            Problems.ToDictionary(problem => problem, problem => _unraisedSince.GetValueOrDefault(problem, now));
        foreach (var problem in Problems)
        {
            if (_unraisedSince[problem] is not { } since || node.Time.GetElapsedTime(since) < _alertAfter)
                continue;
            _unraisedSince[problem] = null;
            node.Record(
                new RecordEvent(EventKinds.NoFailover, problem.Guest?.ToString() ?? node.Self.Value, problem.Text));
        }
    }
}
