using Microsoft.Extensions.Hosting;

namespace AkkaHa.Node;

/// <summary>A node as a hosted service: embeds AkkaHa in any .NET host.</summary>
internal sealed class NodeService(NodeDaemon daemon) : BackgroundService
{
    /// <inheritdoc />
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => daemon.RunAsync(stoppingToken);
}
