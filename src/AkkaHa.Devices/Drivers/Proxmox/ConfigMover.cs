using System.Collections.Concurrent;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>Moves the configuration of a guest that runs nowhere to this node.</summary>
internal sealed class ConfigMover(ProxmoxCluster cluster)
{
    // ssh's exit code for its own failures. The script maps all others to 1 to avoid confusion.
    private const int SshFailed = 255;

    private static readonly TimeSpan TransferTimeout = TimeSpan.FromHours(12);

    // Each attempt leaves a failed task in Proxmox.
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<ResourceId, bool> _migrating = new();
    private readonly ConcurrentDictionary<ResourceId, (long At, StartOutcome Outcome)> _refused = new();
    private readonly ConcurrentDictionary<ResourceId, string> _losses = new();

    /// <summary>Null until a CRM has answered.</summary>
    public FenceEvidence? Evidence { get; set; }

    /// <inheritdoc cref="ISharedDefinitions.TakeLoss" />
    public string? TakeLoss(ResourceId id) => _losses.TryRemove(id, out var loss) ? loss : null;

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

        if (new GuestSummary(config, view).Datasets.Count > 0)
            return await TakeReplicaAsync(config, view, stop).ConfigureAwait(false);
        await RenameAsync(config, view, stop).ConfigureAwait(false);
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
            var requested = await cluster.TakeMigrationOptionsAsync(config.Id, view.Self).ConfigureAwait(false);
            string[] options = [.. MigrationOptions.Usual(config.Id, view.Self), .. requested];
            var request = ProxmoxHelper.ShellCommand(new(config.Id, "migrate", options, TransferTimeout));
            var script = $"{ProxmoxReplication.BeforeMigration(cluster.Host, config, view)}{request} 2>&1 || exit 1";
            var command = ProxmoxSsh.Command(cluster.Host, view, config.Node, script, TransferTimeout);
            if (await RunWhileOnlineAsync(command, config.Node, stop).ConfigureAwait(false) is not { } result)
                return ProxmoxOutcomes.Wait($"{config.Node} has left corosync");
            if ((await cluster.ReadAsync().ConfigureAwait(false)).Local(config.Id) is not null)
                return null;
            var error = ProxmoxHelper.ErrorOf($"{result.Error}\n{result.Output}".Split('\n')) ?? "it has not arrived";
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

    // The rename is final: the job then reverses, and overwrites the newer disks.
    private async Task<StartOutcome?> TakeReplicaAsync(ProxmoxConfig config, ProxmoxView view, CancellationToken stop)
    {
        if (await ZfsReplica.ReadAsync(cluster, config, view, stop).ConfigureAwait(false) is not { } replica)
            return ProxmoxOutcomes.Wait(ZfsReplica.Missing);
        var (evidence, now) = (Evidence, cluster.Time.GetUtcNow());
        if (evidence?.Guests.Find(each => each.Id == config.Id) is not { } guest)
            return ProxmoxOutcomes.Wait("its RPO is not known yet");
        var proven = ConfigRoutes.StateOf(config.Node, evidence);
        if (ReplicaLag.TakeRefusal(guest, config.Node, proven, replica.Age, now) is { } refusal)
            return ProxmoxOutcomes.Wait(refusal);
        if (await replica.AlignAsync(cluster, stop).ConfigureAwait(false) is { } error)
            return new(StartVerdict.HostLacks, $"{view.Self} cannot run {config.Id}: {error}");
        await RenameAsync(config, view, stop).ConfigureAwait(false);
        _losses[config.Id] = ReplicaLag.Loss(guest, config.Node, replica.Age, now);
        return null;
    }

    private async Task RenameAsync(ProxmoxConfig config, ProxmoxView view, CancellationToken stop)
    {
        // Unlock first: a lock that is moved here would count as one from this boot.
        if (config.IsLocked)
            await cluster.UnlockAsync(config).WaitAsync(stop).ConfigureAwait(false);
        await cluster.MoveAsync(config, view.Self).WaitAsync(stop).ConfigureAwait(false);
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
