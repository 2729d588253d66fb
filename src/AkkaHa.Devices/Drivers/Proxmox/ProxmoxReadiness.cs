using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;
using System.Text.RegularExpressions;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>Checks whether this node could start a guest, and how old its ZFS replicas are.</summary>
internal sealed partial class ProxmoxReadiness(ProxmoxCluster cluster)
{
    public const string NoQuorum = "corosync has no quorum, so /etc/pve is read-only (see: pvecm status)";
    public const string NoAnswer = "/etc/pve does not answer (see: systemctl status pve-cluster)";

    private static readonly TimeSpan ZfsTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan FileTimeout = TimeSpan.FromSeconds(2);

    private readonly DeviceThread _snippets = new("snippets");

    private readonly ConcurrentDictionary<ResourceId, Replica> _replicas = [];

    private sealed record Replica(DateTimeOffset SyncedAt, DateTimeOffset Deadline);

    public ImmutableSortedDictionary<ResourceId, DateTimeOffset> Replicas =>
        _replicas.ToImmutableSortedDictionary(replica => replica.Key, replica => replica.Value.SyncedAt);

    public ImmutableSortedDictionary<ResourceId, DateTimeOffset> Deadlines =>
        _replicas.ToImmutableSortedDictionary(replica => replica.Key, replica => replica.Value.Deadline);

    public async Task<string?> ProblemAsync(ResourceId id, ProxmoxView view, CancellationToken cancellationToken)
    {
        if (!view.IsQuorate)
            return NoQuorum;
        if (!view.Guests.TryGetValue(id, out var config))
            return $"Proxmox has no guest {id}";
        var guest = new GuestSummary(config, view);
        var needsReplica = guest.Datasets.Count > 0 && config.Node != view.Self;
        var synced = needsReplica ? await SyncedAtAsync(guest.Datasets, cancellationToken).ConfigureAwait(false) : null;
        var schedule = view.JobsOf(id).FirstOrDefault(job => job.Property("target") == view.Self)?.Property("schedule");
        if (synced is { } at)
            _replicas[id] = new(at, ReplicationSchedule.Deadline(schedule, at, cluster.Time.LocalTimeZone));
        else
            _replicas.TryRemove(id, out _);
        if (needsReplica && synced is null)
            return "it has no replica of all disks (see: pvesr status)";
        if (guest.Storages.Find(storage => !storage.IsOn(view.Self)) is { } missing)
            return $"the storage {missing.Name} is not enabled there";
        return guest.Needs.Where(need => !Path.Exists(cluster.Host.Root + need.Path))
            .Select(need => $"it lacks {need.What}").FirstOrDefault()
            ?? await HookscriptProblemAsync(config, view).ConfigureAwait(false);
    }

    // Proxmox refuses a start whose hookscript is missing, and a snippet on local storage often exists on one node
    // only.
    private async Task<string?> HookscriptProblemAsync(ProxmoxConfig config, ProxmoxView view)
    {
        if (ProxmoxHook.Unwrap(config.Hookscript) is not { } own)
            return null;
        try
        {
            var path = ProxmoxHook.PathOf(cluster.Host, own, view);
            return await _snippets.RunAsync(() => ToolPath.Find(path), FileTimeout, cluster.Time)
                .ConfigureAwait(false) is null
                ? $"its hookscript {own} is missing there, or not executable"
                : null;
        }
        catch (IOException e)
        {
            return e.Message;
        }
        catch (TimeoutException)
        {
            // A slow share is no reason to rule this node out.
            return null;
        }
    }

    // Reads the snapshots instead of the job's state, which is kept on the guest's node and is lost with that node.
    private async Task<DateTimeOffset?> SyncedAtAsync(List<string> datasets, CancellationToken cancellationToken)
    {
        if (ToolPath.Find(cluster.Host.Root + "/sbin/zfs") is not { } zfs)
            return null;
        string[] list = ["list", "-H", "-t", "snapshot", "-o", "name", "-d", "1", .. datasets];
        var result = await cluster.Tools.RunAsync(new(zfs, list, ZfsTimeout), cancellationToken).ConfigureAwait(false);
        var times = Snapshot().Matches(result.Output).ToLookup(
            match => match.Groups[1].Value, match => long.Parse(match.Groups[2].Value, CultureInfo.InvariantCulture));
        return result.Succeeded && datasets.TrueForAll(times.Contains)
            ? DateTimeOffset.FromUnixTimeSeconds(datasets.Min(dataset => times[dataset].Max()))
            : null;
    }

    [GeneratedRegex("^(.+)@__replicate_[0-9-]+_([0-9]{1,11})__$", RegexOptions.Multiline)]
    private static partial Regex Snapshot();
}
