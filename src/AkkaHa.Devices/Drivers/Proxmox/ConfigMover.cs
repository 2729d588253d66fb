using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.Proxmox;

/// <summary>Brings the configuration of a guest that runs nowhere to this node.</summary>
internal sealed class ConfigMover(ProxmoxCluster cluster)
{
    private static readonly TimeSpan TransferTimeout = TimeSpan.FromHours(12);

    private readonly ConcurrentDictionary<ResourceId, bool> _migrating = new();

    /// <summary>For a start order, which the cluster gives only after its proof for the previous node.</summary>
    /// <exception cref="IOException">It has to be tried again.</exception>
    public Task TakeAsync(ProxmoxConfig config, ProxmoxView view, CancellationToken cancellationToken)
    {
        if (config.Node == view.Self)
            return Task.CompletedTask;
        // A node that is alive has newer data than the replica here.
        var hasNewerData = view.Online.ContainsKey(config.Node) && new GuestSummary(config, view).Datasets.Count > 0;
        return hasNewerData
            ? MigrateAsync(config, view, unlocks: config.Lock is not (null or "suspended"), cancellationToken)
            : cluster.MoveAsync(config, view.Self).WaitAsync(cancellationToken);
    }

    /// <summary>Has the guest's node migrate it offline, over the SSH trust that Proxmox maintains.</summary>
    public async Task MigrateAsync(
        ProxmoxConfig config, ProxmoxView view, bool unlocks, CancellationToken cancellationToken)
    {
        if (!_migrating.TryAdd(config.Id, true))
            throw new IOException($"Proxmox is moving it from {config.Node}");
        try
        {
            var (tool, vmid) = (ProxmoxHost.ToolName(config.Id), ProxmoxHost.Vmid(config.Id));
            var script = $"{(unlocks ? $"{tool} unlock {vmid} && " : "")}{tool} migrate {vmid} {view.Self}";
            var command = ProxmoxSsh.Command(cluster.Host, view, config.Node, script, TransferTimeout);
            if (await cluster.RunAsync(command, cancellationToken).ConfigureAwait(false) is { } error)
                throw new IOException($"'{script}' failed on {config.Node}: {error}");
            await cluster.ReadAsync().ConfigureAwait(false);
        }
        finally
        {
            _migrating.TryRemove(config.Id, out _);
        }
    }
}

/// <summary>Reaches another Proxmox node as Proxmox does.</summary>
internal static class ProxmoxSsh
{
    /// <summary>The command that runs a script as root on a node that is online.</summary>
    public static ToolCommand Command(ProxmoxHost host, ProxmoxView view, string node, string script, TimeSpan timeout)
    {
        string[] options =
        [
            "BatchMode=yes", "ConnectTimeout=2", "ServerAliveInterval=3", $"HostKeyAlias={node}",
            $"UserKnownHostsFile={host.Etc}/nodes/{node}/ssh_known_hosts ~/.ssh/known_hosts",
        ];
        string[] arguments = [.. options.Select(option => "-o" + option), $"root@{view.Online[node]}", script];
        return new(host.Root + "/usr/bin/ssh", arguments, timeout);
    }
}
