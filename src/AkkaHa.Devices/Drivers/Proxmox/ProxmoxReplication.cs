using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Inventory.Proxmox;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>Uses Proxmox's replication jobs on the node that has a guest's newest disks.</summary>
internal sealed class ProxmoxReplication(ProxmoxCluster cluster)
{
    // A run fails if a migration takes the lock first, or if the last run began in the same second.
    private const int Attempts = 2;

    // The caller has the real limit.
    private static readonly TimeSpan RunTimeout = TimeSpan.FromHours(1);

    // Enough for another node to log in and begin a migration. If it does not, its replica is complete anyway.
    private static readonly TimeSpan FetchTimeout = TimeSpan.FromSeconds(30);

    /// <summary><see cref="PrepareMigrationAsync"/> as the start of a script for the guest's node.</summary>
    public static string BeforeMigration(ProxmoxHost host, ProxmoxConfig config, ProxmoxView view) =>
        (view.HasUnreversedJob(config) ? "pvesr status >/dev/null || exit 1; " : "")
        + (view.JobsOf(config.Id).Any() ? $"flock {host.MigrationLock(config.Id)} true 2>/dev/null; " : "");

    /// <summary>Reverses the guest's job, and lets a run end. A migration would give up on that after 10 s.</summary>
    /// <returns>Null on success, or else the error.</returns>
    public async Task<string?> PrepareMigrationAsync(ResourceId id, Func<bool> hasTime, CancellationToken stop)
    {
        if (await cluster.TryReadAsync().ConfigureAwait(false) is { } view && view.Local(id) is { } config
            && view.HasUnreversedJob(config)
            && await PvesrAsync(["status"], ProxmoxCluster.ToolTimeout, stop).ConfigureAwait(false) is { } error)
            return $"'pvesr status' could not reverse the replication job of {id}: {error}";
        while (hasTime() && ProxmoxOperation.IsSending(cluster.Host, id))
            await Task.Delay(GuestWatcher.PollInterval, cluster.Time, stop).ConfigureAwait(false);
        return null;
    }

    /// <summary>
    /// Replicates this node's guests a last time, so that nothing is lost wherever and whenever they start next. Then
    /// it lets their migrations end: one that is cut off leaves a lock.
    /// </summary>
    public async Task FinishAsync(Func<IEnumerable<ResourceRecord>> guests, Action<string> warn, CancellationToken stop)
    {
        var known = await cluster.TryReadAsync().ConfigureAwait(false);
        var replicated = guests().OrderByDescending(guest => guest.IsWanted).Select(guest => guest.Id)
            .Where(id => known?.Local(id) is not null && known.JobsOf(id).Any());
        foreach (var id in replicated)
        {
            var error = await ReplicateAsync(id, stop).ConfigureAwait(false);
            for (var attempt = 1; error is not null && attempt < Attempts; attempt++)
                error = await ReplicateAsync(id, stop).ConfigureAwait(false);
            if (error is not null)
                warn($"{id} was not replicated before the shutdown, so a failover loses its latest writes: {error}");
        }

        var began = cluster.Time.GetTimestamp();
        while (await cluster.TryReadAsync().ConfigureAwait(false) is { IsQuorate: true } view
            && guests().Any(guest => ProxmoxOperation.IsSending(cluster.Host, guest.Id) || IsAwaited(guest, view)))
            await Task.Delay(GuestWatcher.PollInterval, cluster.Time, stop).ConfigureAwait(false);

        bool IsAwaited(ResourceRecord guest, ProxmoxView view) => guest.Actual == ActualState.Starting
            && view.Local(guest.Id) is not null && cluster.Time.GetElapsedTime(began) < FetchTimeout;
    }

    private async Task<string?> ReplicateAsync(ResourceId id, CancellationToken stop)
    {
        if (await PrepareMigrationAsync(id, () => true, stop).ConfigureAwait(false) is { } unreversed)
            return unreversed;
        if (await cluster.TryReadAsync().ConfigureAwait(false) is not { IsQuorate: true } view)
            return ProxmoxReadiness.NoQuorum;
        if (view.Local(id) is not { } config)
            return null;
        string? error = null;
        foreach (var job in view.Online.Keys.Select(node => view.JobTo(node, config)).OfType<ProxmoxSection>())
            error = await PvesrAsync(["run", "--id", job.Name], RunTimeout, stop).ConfigureAwait(false) ?? error;
        return error;
    }

    private Task<string?> PvesrAsync(string[] arguments, TimeSpan timeout, CancellationToken stop) =>
        cluster.RunAsync(new(cluster.Host.Root + "/usr/bin/pvesr", arguments, timeout), stop);
}
