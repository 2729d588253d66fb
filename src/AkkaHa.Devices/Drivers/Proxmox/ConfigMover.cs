using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>Moves the configuration of a guest that runs nowhere to this node.</summary>
internal sealed class ConfigMover(ProxmoxCluster cluster)
{
    // ssh's exit code for its own failures. The script maps qm's failures to 1 to avoid confusion.
    private const int SshFailed = 255;

    private static readonly TimeSpan TransferTimeout = TimeSpan.FromHours(12);

    // Each attempt leaves a failed task in Proxmox.
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<ResourceId, bool> _migrating = new();
    private readonly ConcurrentDictionary<ResourceId, (long At, StartOutcome Outcome)> _refused = new();

    /// <summary>Null until a CRM has answered.</summary>
    public FenceEvidence? Evidence { get; set; }

    /// <summary>
    /// Fetches the configuration for a start. Returns null once it is here, without another node's lock.
    /// </summary>
    /// <exception cref="IOException">The attempt must be repeated.</exception>
    public async Task<StartOutcome?> TakeAsync(ProxmoxConfig config, ProxmoxView view, CancellationToken stop)
    {
        var (node, held) = (config.Node, config.IsLocked ? $" with the lock '{config.Lock}'" : "");
        switch (ConfigRoutes.Choose(config, view, Evidence))
        {
            case ConfigRoute.AwaitProof:
                return ProxmoxOutcomes.Wait($"its configuration is on {node}{held}, and {node} is neither in corosync "
                    + $"nor proven off. If it has no power: akkaha fence confirm {node} --i-know-it-is-off");
            case ConfigRoute.Migrate when config.IsLocked:
                return ProxmoxOutcomes.Wait($"its configuration is on {node}{held}");
            case ConfigRoute.Migrate:
                return await MigrateAsync(config, view, stop).ConfigureAwait(false);
            case ConfigRoute.Take when config.MayBeIncomplete:
                return ProxmoxOutcomes.Incomplete(config);
        }

        // Unlock first: a lock that is moved here would count as one from this boot.
        if (config.IsLocked)
            await cluster.UnlockAsync(config).WaitAsync(stop).ConfigureAwait(false);
        await cluster.MoveAsync(config, view.Self).WaitAsync(stop).ConfigureAwait(false);
        return null;
    }

    /// <summary>Asks the guest's node, over Proxmox's SSH trust, to migrate it offline. Null on success.</summary>
    public async Task<StartOutcome?> MigrateAsync(ProxmoxConfig config, ProxmoxView view, CancellationToken stop)
    {
        if (_refused.TryGetValue(config.Id, out var last) && cluster.Time.GetElapsedTime(last.At) < RetryPause)
            return last.Outcome;
        if (!_migrating.TryAdd(config.Id, true))
            return ProxmoxOutcomes.Wait($"it is being migrated from {config.Node}");
        try
        {
            var migrate = $"{ProxmoxHost.ToolName(config.Id)} migrate {ProxmoxHost.Vmid(config.Id)} {view.Self}";
            var command = ProxmoxSsh.Command(cluster.Host, view, config.Node, migrate + " || exit 1", TransferTimeout);
            if (await RunWhileOnlineAsync(command, config.Node, stop).ConfigureAwait(false) is not { } result)
                return ProxmoxOutcomes.Wait($"{config.Node} has left corosync");
            if ((await cluster.ReadAsync().ConfigureAwait(false)).Local(config.Id) is not null)
                return null;
            var error = ProxmoxCluster.Errors($"{result.Output}\n{result.Error}".Split('\n'));
            var text = $"'{migrate}' failed on {config.Node}: {error}";
            // corosync takes seconds to drop a node that has failed.
            if (result.Exit.Code == SshFailed)
            {
                return ConfigRoutes.StateOf(config.Node, Evidence) == HostState.Member
                    ? new(StartVerdict.Unreachable, text)
                    : ProxmoxOutcomes.Wait(text);
            }

            var outcome =
                ProxmoxOutcomes.IsBusy(error) ? ProxmoxOutcomes.Wait(text) : new(StartVerdict.HostLacks, text);
            _refused[config.Id] = (cluster.Time.GetTimestamp(), outcome);
            return outcome;
        }
        finally
        {
            _migrating.TryRemove(config.Id, out _);
        }
    }

    private async Task<ToolResult?> RunWhileOnlineAsync(ToolCommand command, string node, CancellationToken stop)
    {
        using var abort = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var running = cluster.Tools.RunAsync(command, abort.Token);
        while (!await running.IsCompletedWithinAsync(GuestWatcher.PollInterval, cluster.Time, stop)
            .ConfigureAwait(false))
        {
            if ((await cluster.TryReadAsync().ConfigureAwait(false))?.Online.ContainsKey(node) != false)
                continue;
            await abort.CancelAsync().ConfigureAwait(false);
            await ((Task)running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return null;
        }

        return await running.ConfigureAwait(false);
    }
}

/// <summary>Connects to another Proxmox node over SSH, as Proxmox does.</summary>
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
