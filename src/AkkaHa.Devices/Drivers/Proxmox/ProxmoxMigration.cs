using System.Collections.Concurrent;
using System.Net;
using System.Net.NetworkInformation;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>
/// The source's side of a live migration. Proxmox cannot stop at the switch-over: it moves the configuration
/// and resumes the target. The cluster has both nodes in may-run meanwhile, and commits the new owner afterwards.
/// </summary>
internal sealed class ProxmoxMigration(ProxmoxCluster cluster, ProxmoxLifecycle lifecycle, ProxmoxHelper helper)
{
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<ResourceId, bool> _sent = new();

    /// <inheritdoc cref="ProxmoxHypervisor.MigrationNetwork" />
    public string? Network { get; set; }

    public async Task<MigrationOutcome> SendAsync(
        GuestWatcher guest, string node, MigrationLimits limits, CancellationToken cancellationToken)
    {
        var (id, time) = (guest.Id, cluster.Time);
        var progressAt = time.GetTimestamp();
        _sent.TryRemove(id, out _);
        await lifecycle.AwaitTasksAsync(guest, rule => rule.DelaysMove, HasTime, CancellationToken.None)
            .ConfigureAwait(false);
        if (await new ProxmoxReplication(cluster).PrepareMigrationAsync(id, HasTime, CancellationToken.None)
            .ConfigureAwait(false) is { } error)
            return new(MigrationStage.Failed, error);
        if (!HasTime())
            return new(MigrationStage.Failed, $"The migration of {id} was cancelled or timed out before it began.");

        List<string> options = [.. MigrationOptions.Usual(id, node), "online=1"];
        if (limits.BandwidthBytes is { } bytes)
            options.Add(FormattableString.Invariant($"bwlimit={Math.Max(1, bytes / 1024)}"));
        if (Network is not null)
            options.Add($"migration_network={CidrOf(Network)}");
        if (await CarriesConntrackAsync(node).ConfigureAwait(false))
            options.Add($"{MigrationOptions.Conntrack}=1");
        // Of two values for one parameter, the last counts.
        options.AddRange(await cluster.TakeMigrationOptionsAsync(id, node).ConfigureAwait(false));
        // Proxmox logs while it copies, and raises the downtime until the migration converges.
        var migrating = helper.RunAsync(
            new(id, "migrate", [.. options], Timeout.InfiniteTimeSpan), CancellationToken.None,
            onOutput: () => progressAt = time.GetTimestamp());
        while (!await migrating.IsCompletedWithinAsync(GuestWatcher.PollInterval, time, CancellationToken.None)
            .ConfigureAwait(false))
        {
            if (!HasTime())
                await CancelAsync(guest, CancellationToken.None).ConfigureAwait(false);
        }

        var failure = await migrating.ConfigureAwait(false);
        var hasMoved = (await cluster.TryReadAsync().ConfigureAwait(false))?.IsElsewhere(id) ?? failure is null;
        if (!hasMoved)
            return new(MigrationStage.Failed, $"Proxmox could not migrate {id}: {failure ?? "it is still here"}");
        _sent[id] = true;
        guest.ExpectExit(GuestExitReason.MigratedAway);
        guest.TryFinish();
        return new(MigrationStage.AtSwitchOver, $"Proxmox has moved {id} to {node}.");

        bool HasTime() => !cancellationToken.IsCancellationRequested && limits.Deadline?.HasExpired != true
            && time.GetElapsedTime(progressAt) < limits.Timeout;
    }

    public async Task<MigrationOutcome> CancelAsync(GuestWatcher guest, CancellationToken cancellationToken)
    {
        if (guest.Migration is not { } task)
            return StageOf(guest);
        // The worker cleans up on SIGTERM. Once the configuration has moved, the migration must finish instead.
        if ((await cluster.TryReadAsync().ConfigureAwait(false))?.IsElsewhere(guest.Id) != true && task.IsRunning)
            LibC.Kill(task.Pid, LibC.SigTerm);
        while (task.IsRunning)
            await Task.Delay(GuestWatcher.PollInterval, cluster.Time, cancellationToken).ConfigureAwait(false);
        if ((await cluster.TryReadAsync().ConfigureAwait(false))?.IsElsewhere(guest.Id) == true)
            _sent[guest.Id] = true;
        return StageOf(guest);
    }

    public MigrationOutcome StageOf(GuestWatcher guest) =>
        guest.Migration is not null ? new(MigrationStage.Copying, $"Proxmox is migrating {guest.Id}.")
        : _sent.ContainsKey(guest.Id) && cluster.Last?.Local(guest.Id) is null
            ? new(MigrationStage.Completed, $"{guest.Id} was migrated.")
        : guest.Describe() is null ? new(MigrationStage.Unknown, $"{guest.Id} does not run on this node.")
        : new(MigrationStage.None, $"{guest.Id} is not being migrated.");

    // Proxmox expects a network, and picks the target's address from it.
    private static string CidrOf(string setting) => NetworkInterface.GetAllNetworkInterfaces()
        .SelectMany(nic => nic.GetIPProperties().UnicastAddresses)
        .Where(own => IPAddress.TryParse(setting, out var address) && own.Address.Equals(address))
        .Select(own => FormattableString.Invariant($"{own.Address}/{own.PrefixLength}")).FirstOrDefault(setting);

    // As in the GUI, only if both nodes support it: an older target rejects the option.
    private async Task<bool> CarriesConntrackAsync(string node)
    {
        var host = cluster.Host;
        if (!File.Exists(host.ConntrackHelper) || cluster.Last is not { } view || !view.Online.ContainsKey(node))
            return false;
        // The helper is a unit, and systemd starts none during a shutdown.
        if (await ServiceUnit.HostShutdownKindAsync(cluster.Tools, host.Systemctl).ConfigureAwait(false) is not null)
            return false;
        var query = ProxmoxSsh.Command(host, view, node, $"test -f {host.ConntrackHelper}", QueryTimeout);
        return await cluster.RunAsync(query, CancellationToken.None).ConfigureAwait(false) is null;
    }
}
