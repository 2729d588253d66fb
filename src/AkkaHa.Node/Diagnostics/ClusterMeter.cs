using System.Diagnostics.Metrics;
using AkkaHa.Node.Embedding;
using Microsoft.Extensions.Hosting;

namespace AkkaHa.Node.Diagnostics;

/// <summary>Publishes the gauges as the meter <c>AkkaHa</c>, for OpenTelemetry or <c>dotnet-counters</c>.</summary>
/// <remarks>A gauge's callback must not block, so the cluster is sampled in the background while anyone listens.</remarks>
internal sealed class ClusterMeter(NodeGateway gateway, TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private volatile ClusterSample? _sample;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var meter = new Meter("AkkaHa");
        var instruments = ClusterGauges.All.Select(gauge => meter.CreateObservableGauge(
            gauge.Name, () => _sample is { } sample ? gauge.Read(sample) : [], description: gauge.Help)).ToList();
        while (!stoppingToken.IsCancellationRequested)
        {
            _sample = instruments.Exists(i => i.Enabled) ? await SampleAsync(stoppingToken).ConfigureAwait(false) : null;
            await Task.Delay(Interval, time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<ClusterSample?> SampleAsync(CancellationToken stop)
    {
        try
        {
            var node = NodeRequests.InProcess(gateway, "metrics", time);
            return await ClusterSample.TakeAsync(node, stop).ConfigureAwait(false);
        }
        // A gap in the metrics is better than old values, and an exception here would stop the host.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;
        }
    }
}
