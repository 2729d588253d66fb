using System.Diagnostics.Metrics;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Node.Answers;
using AkkaHa.Node.Embedding;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Diagnostics;

/// <summary>The data that the gauges read.</summary>
internal sealed record ClusterSample(StatusReply Status, StorageStatusReport Storages)
{
    public IReadOnlyList<Client.GuestRehearsal> Rehearsals { get; init; } = [];

    public static async Task<ClusterSample> TakeAsync(NodeRequests node, CancellationToken stop)
    {
        var status = node.AskAsync(() => StatusRequest.Instance, (StatusReply reply) => reply, stop);
        var storages = node.AskAsync(() => StorageStatusRequest.Instance, (StorageStatusReport reply) => reply, stop);
        await Task.WhenAll(status, storages).ConfigureAwait(false);
        return new(status.Result, storages.Result)
        {
            Rehearsals = status.Result.IsStale ? [] : await RehearsalsAsync(node, stop).ConfigureAwait(false),
        };
    }

    private static async Task<IReadOnlyList<Client.GuestRehearsal>> RehearsalsAsync(
        NodeRequests node, CancellationToken stop)
    {
        var answer =
            await node.SendAsync(new RecoveryQuery(), IOperatorRequest.DefaultTimeout, stop).ConfigureAwait(false);
        return answer is RecoveryReply reply ? RehearsalAnswers.Of(reply) : [];
    }
}

internal sealed record ClusterGauge(string Name, string Help, Func<ClusterSample, IEnumerable<Measurement<long>>> Read);

/// <summary>The metrics of a node, for <c>/metrics</c> and for <see cref="ClusterMeter"/>.</summary>
internal static class ClusterGauges
{
    public static IReadOnlyList<ClusterGauge> All { get; } =
    [
        OfCluster("akkaha_status_stale", "Whether no CRM answers, so the values are the last known.", s => Bit(s.IsStale)),
        OfCluster("akkaha_quorate", "Whether this node has quorum.", s => Bit(s.IsQuorate)),
        OfCluster("akkaha_votes", "Votes present.", s => s.Votes),
        OfCluster("akkaha_votes_expected", "Votes expected.", s => s.ExpectedVotes),
        OfCluster("akkaha_committed_index", "The newest committed entry of the state log.", s => s.CommittedIndex),
        OfCluster("akkaha_problems", "Problems listed in the status.", s => s.Problems.Count),
        new("akkaha_problem", "A current problem, by kind and subject.", s => Problems(s.Status)),
        OfNodes("akkaha_node_online", "Whether a node may run guests.", n => n.Condition == "online"),
        OfNodes("akkaha_node_reachable", "Whether a node is a reachable member.", n => n.IsMember && n.IsReachable),
        OfResources("akkaha_resource_wanted", "Whether a resource should run.", r => r.Requested == "started"),
        new("akkaha_resource_running", "Whether a resource runs.", s => Running(s.Status)),
        new("akkaha_resource_info", "The name, node and states of a resource.", s => s.Status.Resources.Select(Info)),
        OfVerdicts("akkaha_resource_protected", "Whether a resource is known to fail over.", Protected),
        OfVerdicts("akkaha_resource_protection_info", "The state, reason and target of a resource's verdict.", Info),
        new("akkaha_resource_zone_protected", "Whether a resource is known to survive its zone.", ZoneProtected),
        new("akkaha_rehearsal_info", "The result and target of a guest's rehearsal.", s => s.Rehearsals.Select(Info)),
        OfRehearsals(
            "akkaha_rehearsal_timestamp_seconds", "When a guest was rehearsed.", r => r.Date?.ToUnixTimeSeconds()),
        OfRehearsals("akkaha_rehearsal_recovery_seconds", "A guest's predicted recovery time.", r => r.RecoverySeconds),
        OfRehearsals("akkaha_rehearsal_rto_seconds", "The RTO of a rehearsed guest.", r => r.RtoSeconds),
        OfStorages("akkaha_storage_available", "Whether a node reaches a storage.", s => Bit(s.IsAvailable == true)),
        OfStorages("akkaha_storage_used_bytes", "Used space of a storage.", s => s.UsedBytes),
        OfStorages("akkaha_storage_size_bytes", "Size of a storage.", s => s.TotalBytes),
        OfCluster("akkaha_daemon_memory_bytes", "Resident memory of this daemon.", _ => Environment.WorkingSet),
    ];

    private static ClusterGauge OfCluster(string name, string help, Func<StatusReply, long> read) =>
        new(name, help, sample => [Tagged(read(sample.Status))]);

    private static ClusterGauge OfNodes(string name, string help, Func<NodeStatus, bool> read) =>
        new(name, help, sample => sample.Status.Nodes.Select(n => n.Zone is { } zone
            ? Tagged(Bit(read(n)), ("node", n.Name.Value), ("zone", zone.Value))
            : Tagged(Bit(read(n)), ("node", n.Name.Value))));

    private static ClusterGauge OfResources(string name, string help, Func<ResourceStatus, bool> read) =>
        new(name, help, sample => sample.Status.Resources.Select(r => Tagged(Bit(read(r)), ("resource", $"{r.Id}"))));

    private static ClusterGauge OfVerdicts(string name, string help, Func<GuestVerdict, Measurement<long>> read) =>
        new(name, help, sample =>
            sample.Status.Resources.Select(r => r.ShownVerdict).OfType<GuestVerdict>().Select(read));

    private static ClusterGauge OfStorages(string name, string help, Func<StorageStatus, long?> read) =>
        new(name, help, sample =>
            from storage in sample.Storages.Storages
            let value = read(storage)
            where value is not null
            select Tagged(value.Value, ("node", storage.Node.Value), ("storage", storage.Storage)));

    private static ClusterGauge OfRehearsals(string name, string help, Func<Client.GuestRehearsal, double?> read) =>
        new(name, help, sample =>
            from guest in sample.Rehearsals
            let value = read(guest)
            where value is not null
            select Tagged((long)Math.Ceiling(value.Value), ("resource", guest.Id)));

    private static IEnumerable<Measurement<long>> ZoneProtected(ClusterSample sample) =>
        from guest in sample.Status.Resources
        let zone = guest.Verdict?.Zone
        where zone is not null
        select Tagged(Bit(zone.Objection is null), ("resource", $"{guest.Id}"), ("zone", zone.Name.Value));

    private static Measurement<long> Protected(GuestVerdict verdict) =>
        Tagged(Bit(verdict.State == ProtectionState.Protected), ("resource", $"{verdict.Id}"));

    private static Measurement<long> Info(GuestVerdict verdict) => Tagged(
        1,
        ("resource", $"{verdict.Id}"),
        ("state", verdict.State.Word()),
        ("reason", (verdict.Objection ?? verdict.Gap)?.Reason.Name ?? ""),
        ("target", verdict.Target?.Value ?? ""));

    private static Measurement<long> Info(Client.GuestRehearsal guest) => Tagged(
        1,
        ("resource", guest.Id),
        ("result", guest.Result),
        ("target", guest.Target ?? ""),
        ("outdated", guest.Outdated ? "true" : "false"),
        ("lower_bound", guest.FenceSeconds is null || guest.BootSeconds is null ? "true" : "false"));

    private static IEnumerable<Measurement<long>> Problems(StatusReply status) =>
        ProblemList.Of(status).DistinctBy(problem => problem.Key).Select(problem => Tagged(
            1,
            ("kind", problem.Kind.Name),
            ("severity", problem.Kind.Severity.Word()),
            ("subject", problem.Subject),
            ("muted", problem.MutedUntil is null ? "false" : "true")));

    private static IEnumerable<Measurement<long>> Running(StatusReply status)
    {
        var halted = ProblemList.Of(status)
            .Where(p => p.Kind is { Scope: ProblemScope.Guest, Severity: Severity.Critical })
            .Select(problem => problem.Subject).ToHashSet();
        return status.Resources.Select(r => Tagged(
            Bit(r.Actual is "started" or "migrating" && !halted.Contains($"{r.Id}")), ("resource", $"{r.Id}")));
    }

    private static Measurement<long> Info(ResourceStatus resource) => Tagged(
        1,
        ("resource", $"{resource.Id}"),
        ("name", resource.Name),
        ("node", resource.Node?.Value ?? ""),
        ("requested", resource.Requested),
        ("actual", resource.Actual));

    private static Measurement<long> Tagged(long value, params (string Name, string Value)[] tags) =>
        new(value, tags.Select(tag => new KeyValuePair<string, object?>(tag.Name, tag.Value)));

    private static long Bit(bool value) => value ? 1 : 0;
}
