using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Events;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Reload;

/// <summary>Gives each configured alert channel an outbox, which keeps its alerts across reloads.</summary>
internal sealed class LiveAlerts(DeviceFactory devices, TimeProvider time, Action<string> warn)
    : IAlertQueue, IDisposable
{
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan DrainInterval = TimeSpan.FromMilliseconds(20);

    private readonly CancellationTokenSource _stop = new();
    private volatile ImmutableSortedDictionary<string, AlertOutbox> _outboxes =
        ImmutableSortedDictionary<string, AlertOutbox>.Empty;

    public void Configure(NodeSettings settings)
    {
        var channels = devices.AlertChannels(settings);
        foreach (var (name, outbox) in _outboxes)
            (outbox.Channel, outbox.Cluster) = (channels.GetValueOrDefault(name), settings.ClusterName);
        foreach (var (name, channel) in channels.Where(channel => !_outboxes.ContainsKey(channel.Key)))
        {
            var file = Path.Combine(settings.DataDirectory, $"alerts-{name}.json");
            var outbox = new AlertOutbox(settings.Node, name, channel, file, time, warn)
            {
                Cluster = settings.ClusterName,
            };
            _outboxes = _outboxes.Add(name, outbox);
            _ = outbox.RunAsync(_stop.Token);
        }
    }

    public IEnumerable<Problem> ProblemsOf(NodeName self) =>
        from outbox in _outboxes
        let failure = outbox.Value.Failure
        where failure is not null && outbox.Value.Channel is not null
        select new Problem(
            ProblemKinds.AlertsUndelivered, self.Value, $"{self} cannot deliver alerts by {outbox.Key}: {failure}")
        {
            Node = self,
            Remedy = new("akkaha alerts test", $"on {self}: try its alert channels"),
        };

    public ImmutableList<OwedAlert> Undelivered => [.. _outboxes.Values.SelectMany(outbox => outbox.Pending)];

    public IEnumerable<string> ChannelsOf(string kind) =>
        _outboxes.Where(outbox => outbox.Value.Channel?.Tells(kind) == true).Select(outbox => outbox.Key);

    public void Add(OwedAlert alert) => _outboxes.GetValueOrDefault(alert.Channel)?.Add(alert);

    public void Withdraw(OwedAlert alert) => _outboxes.GetValueOrDefault(alert.Channel)?.Withdraw(alert);

    /// <summary>Lets new alerts leave before the daemon exits. No other node may be left to report its stop.</summary>
    public async Task DrainAsync()
    {
        var began = time.GetTimestamp();
        while (_outboxes.Values.Any(outbox => outbox.IsBusy) && time.GetElapsedTime(began) < DrainTimeout)
            await Task.Delay(DrainInterval, time).ConfigureAwait(false);
    }

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
    }
}
