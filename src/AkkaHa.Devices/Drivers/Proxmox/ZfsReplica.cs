using System.Globalization;
using System.Text.RegularExpressions;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>This node's replica of a guest: the newest replication snapshot that all its disks have.</summary>
/// <param name="Age">The time of that snapshot, and when it is overdue.</param>
/// <param name="Rollbacks">That snapshot of each disk, if an interrupted run has taken some further.</param>
internal sealed partial record ZfsReplica(DiskReplica Age, List<string> Rollbacks)
{
    public const string Missing = "it has no replica of all disks (see: pvesr status)";

    private static readonly TimeSpan ListTimeout = TimeSpan.FromSeconds(15);

    /// <summary>Null if there is none. Without a job, snapshots are leftovers, perhaps of an earlier guest.</summary>
    /// <remarks>The job's own state is kept on the guest's node, and is lost with that node.</remarks>
    public static async Task<ZfsReplica?> ReadAsync(
        ProxmoxCluster cluster, ProxmoxConfig config, ProxmoxView view, CancellationToken cancellationToken)
    {
        if (view.JobTo(view.Self, config) is not { } job || ToolPath.Find(Program(cluster)) is not { } zfs)
            return null;
        var datasets = new GuestSummary(config, view).Datasets;
        string[] list = ["list", "-H", "-t", "snapshot", "-o", "name", "-d", "1", .. datasets];
        var result = await cluster.Tools.RunAsync(new(zfs, list, ListTimeout), cancellationToken).ConfigureAwait(false);
        var snapshots = Snapshot().Matches(result.Output).ToLookup(
            line => line.Groups[1].Value,
            line => (Name: line.Groups[2].Value, At: long.Parse(line.Groups[3].Value, CultureInfo.InvariantCulture)));
        var common = snapshots[datasets[0]].Where(one => datasets.TrueForAll(disk => snapshots[disk].Contains(one)));
        if (!result.Succeeded || common.OrderBy(one => one.At).ToList() is not [.., var newest])
            return null;
        var syncedAt = DateTimeOffset.FromUnixTimeSeconds(newest.At);
        // The other disks are rolled back too: on the guest's former node, they still have that node's later writes.
        // They go first, so that a repeated attempt still finds the disks that are ahead.
        var isAhead = datasets.ToLookup(disk => snapshots[disk].Any(one => one.At > newest.At));
        var rolledBack = isAhead.Contains(true) ? isAhead[false].Concat(isAhead[true]) : [];
        return new(
            new(syncedAt, ReplicationSchedule.Deadline(job.Property("schedule"), syncedAt, cluster.Time.LocalTimeZone)),
            [.. rolledBack.Select(disk => $"{disk}@{newest.Name}")]);
    }

    /// <summary>Gives all disks the same age. A guest recovers from a crash, but not from disks that differ.</summary>
    /// <returns>Null on success, or else the error.</returns>
    public async Task<string?> AlignAsync(ProxmoxCluster cluster, CancellationToken stop)
    {
        foreach (var snapshot in Rollbacks)
        {
            string[] rollback = ["rollback", "-r", snapshot];
            if (await cluster.RunAsync(new(Program(cluster), rollback, ProxmoxCluster.ToolTimeout), stop)
                .ConfigureAwait(false) is { } error)
                return $"its replicated disks differ in age, and 'zfs {string.Join(' ', rollback)}' failed: {error}";
            // As in Proxmox's own rollback: the kernel may still cache the later content. The start mounts it again.
            if (snapshot.Split('@')[0] is var dataset && dataset.Contains("/subvol-", StringComparison.Ordinal))
            {
                await cluster.RunAsync(new(Program(cluster), ["unmount", dataset], ListTimeout), stop)
                    .ConfigureAwait(false);
            }
        }

        return null;
    }

    private static string Program(ProxmoxCluster cluster) => cluster.Host.Root + "/sbin/zfs";

    [GeneratedRegex("^(.+)@(__replicate_[0-9-]+_([0-9]{1,11})__)$", RegexOptions.Multiline)]
    private static partial Regex Snapshot();
}
