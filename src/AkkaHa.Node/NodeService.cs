using System.ComponentModel;
using Microsoft.Extensions.Hosting;

namespace AkkaHa.Node;

/// <summary>A node as a hosted service: embeds AkkaHa in any .NET host.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class NodeService(NodeDaemon daemon) : BackgroundService
{
    /// <inheritdoc />
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => daemon.RunAsync(stoppingToken);
}
