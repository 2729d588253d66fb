using AkkaHa.Client;
using AkkaHa.Core.Model.Problems;
using static AkkaHa.Core.Model.EnumWords;
using Operators = AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Answers;

/// <summary>Converts a node's replies to the API's records.</summary>
internal static class StatusAnswers
{
    /// <summary>The one JSON form of the status: for the API, the web page and the commands' <c>--json</c>.</summary>
    public static ClusterStatus Of(Operators.StatusReply s)
    {
        var problems = Operators.ProblemList.Of(s);
        return new(
            s.AnsweredBy.Value, s.IsStale, s.IsQuorate, s.Votes, s.ExpectedVotes, s.CrmNode?.Value, s.Epoch.ToString(),
            s.CommittedIndex, s.WaitsFor, s.Hypervisor, s.Nodes.ConvertAll(Of), s.Resources.ConvertAll(Of), s.Problems,
            s.Incidents.ConvertAll(i => new Incident(i.Index, i.Subject, i.Text)))
        {
            ShutdownPolicy = (ShutdownPolicy?)s.ShutdownPolicy,
            Health = Operators.ProblemList.Worst(problems) is > Severity.Info and var worst ? worst.Word() : "ok",
            Findings = problems.ConvertAll(Of),
            Outages = OutageAnswers.ToApi(s.Outages),
        };
    }

    private static ClusterProblem Of(Problem p) => new(
        p.Kind.Name, p.Kind.Severity.Word(), p.Kind.Scope.Word(), p.Subject, p.Node?.Value, p.Since, p.Text,
        p.Remedy is { } r ? $"{r.Command}  # {r.Why}" : "", p.MutedUntil);

    private static NodeStatus Of(Operators.NodeStatus n) =>
        new(n.Name.Value, n.Condition, n.Boot, n.IsMember, n.IsReachable, n.Fence, n.IsCrm, n.Reason)
        {
            Zone = n.Zone?.Value,
        };

    private static ResourceStatus Of(Operators.ResourceStatus r) =>
        new(r.Id.ToString(), r.Name, r.Requested, r.ShownState, r.Node?.Value, r.Reason)
        {
            Blockers = r.Blockers.ConvertAll(
                b => new Blocker(b.Kind, b.Host?.Value, b.Probe, b.Deadline, b.Text, b.Remedy)),
            Protection = r.ShownVerdict is { } verdict ? VerdictAnswers.Brief(verdict) : null,
        };

    public static StorageReport Of(Operators.StorageStatusReport r) => new(
        r.AnsweredBy.Value,
        [
            .. r.Storages.Select(s => new StorageStatus(
                s.Node.Value, s.Storage, s.Type, s.IsShared, s.IsAvailable, s.Latency?.TotalSeconds, s.UsedBytes,
                s.TotalBytes, s.LastError)),
        ],
        [.. r.Silent.Select(n => n.Value)]);

    public static QuorumStatus Of(Operators.QuorumStatus q) => new(
        q.AnsweredBy.Value, q.ClusterId == Guid.Empty ? null : q.ClusterId.ToString(), q.IsQuorate, q.Votes,
        q.Electorate.Voters.Count, q.Electorate.Majority,
        q.Electorate.Version.Generation, q.Electorate.Version.Index, q.WaitsFor, q.Resolver, q.OwnReplica,
        [.. q.Voters.Select(v => new VoterStatus(v.Node.Value, v.IsHeard, v.IsArbiter, v.Replica))]);

    public static Event Of(Operators.EventRecord e) => new(e.Sequence, e.At, e.Node.Value, e.Kind, e.Subject, e.Text, e.By);

    public static Explanation Of(Operators.ExplainReply e) => new(
        e.Id.ToString(), e.Standing, e.Why, e.Rules,
        [.. e.Nodes.Select(n => new ExplainedNode(
            n.Node.Value, n.Refusal, n.Priority, n.Running, n.FreeMemoryMib, n.IsCurrent, n.IsChosen))])
    { Protection = e.Verdict is null ? null : VerdictAnswers.Full(e.Verdict) };

    public static Plan Of(Operators.PlanReply p) =>
        new(p.KeepsQuorum, p.Resources.ConvertAll(Of)) { Survived = p.IsSurvived };

    private static PlannedResource Of(Operators.PlannedResource r) =>
        new($"{r.Verdict.Id}", r.Verdict.Host?.Value, r.Verdict.Target?.Value, r.Why)
        {
            Protection = VerdictAnswers.Full(r.Verdict),
        };

    public static FenceTest Of(Operators.FenceTestReport f) => new(
        f.TestedBy.Value,
        [.. f.Results.Select(r =>
            new FenceTestResult(r.Node.Value, r.Level, r.Device, r.Kind, r.ProvesOff, r.Power, r.Works, r.Detail))])
    { At = f.At };

    public static IReadOnlyDictionary<string, Group> Groups(Operators.ResourceReply r) => r.Groups.ToDictionary(
        g => g.Name.Value,
        g => new Group
        {
            Nodes = g.Nodes.ToDictionary(n => n.Key.Value, n => n.Value),
            Avoid = g.Avoids,
            Restricted = g.Restricted,
            Failback = g.Failback,
        });

    public static IReadOnlyDictionary<string, Affinity> Rules(Operators.ResourceReply r) => r.Rules.ToDictionary(
        rule => rule.Name.Value,
        rule => new Affinity
        {
            Kind = (AffinityKind)rule.Kind,
            Strict = rule.Strict,
            Zones = rule.ByZone,
            Resources = [.. rule.Resources.Select(id => id.ToString())],
        });
}
