using Microsoft.Extensions.Hosting;

namespace AkkaHa.Node;

/// <summary>A node as a hosted service: embeds AkkaHa in any .NET host.</summary>
internal sealed class NodeService(NodeDaemon daemon, TimeProvider time) : BackgroundService
{
    /// <summary>
    /// Outlasts the host's shutdown timeout while the node still looks after its guests. An earlier exit would count
    /// as a crash, and the watchdog or a fence device would end them.
    /// </summary>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken).ConfigureAwait(false);
        if (ExecuteTask is not { IsCompleted: false } running)
            return;
        var limit = await daemon.ExtraStopTimeAsync().ConfigureAwait(false);
        await running.WaitAsync(limit, time, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <inheritdoc />
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => daemon.RunAsync(stoppingToken);
}
