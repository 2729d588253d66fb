using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Decisions.Protection;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;

namespace AkkaHa.Cli.Assess;

/// <summary>What speaks against a guest on a host.</summary>
/// <param name="Answer">The cause, with its remedy.</param>
/// <param name="StartFails">
/// Whether the start would fail. If not, a manager that checks nothing runs the guest there: with other data, from an
/// overdue replica, without a network, or in memory that the host does not have.
/// </param>
internal sealed record Hindrance(Answer Answer, bool StartFails)
{
    private NodeName? Host { get; init; }

    private string Cause { get; init; } = Answer.Text;

    public static Hindrance On(NodeName host, Reason reason, string cause, bool startFails) =>
        new(new(reason, null, $"on {host}, {cause}"), startFails) { Host = host, Cause = cause };

    /// <summary>One answer for the hindrances of several hosts. It is unknown if one of them is.</summary>
    public static Answer OfAll(IReadOnlyList<Hindrance> all)
    {
        var parts = all.OrderBy(each => each.Host).GroupBy(each => each.Cause, each => each.Host).Select(
            same => same.First() is null ? same.Key : $"on {string.Join(" and ", same)}, {same.Key}");
        var mildest = all.Select(each => each.Answer.Reason).MinBy(reason => reason.State)!;
        return new(mildest, null, string.Join("; ", parts));
    }
}

/// <summary>An assumed failure of hosts. It tells a manager's rules what the daemon's checks say of a target.</summary>
internal sealed class Failure
{
    private readonly ClusterModel _model;
    private readonly ClusterState _after;
    private readonly PlacementRound _round;
    private readonly HashSet<ResourceId> _overcommitting = [];

    /// <param name="model">The cluster.</param>
    /// <param name="names">Hosts and zones.</param>
    public Failure(ClusterModel model, ImmutableSortedSet<NodeName> names)
    {
        var (state, zones) = (model.ForAnyManager, model.Cluster.Zones);
        (_model, Names) = (model, names);
        Hosts = [.. names.SelectMany(zones.Resolve)];
        WithoutDevices = [.. names.Where(zones.IsZone).SelectMany(zones.Resolve)];
        Guests = model.Cluster.Guests.FindAll(guest => Hosts.Contains(guest.Host));
        _after = Guests.Aggregate(state, (next, guest) => next.With(FailoverForecast.Down(state.Resources[guest.Id])));
        _round = Hosts.Where(state.Nodes.ContainsKey).Aggregate(
            new PlacementRound(_after, model.Seen, ClusterModel.Settings.Placement),
            (round, host) => round.Fork(_after, failed: host));
    }

    public ImmutableSortedSet<NodeName> Names { get; }

    /// <summary>The cluster before the failure, without any manager's rules.</summary>
    public ClusterState State => _model.ForAnyManager;

    public ImmutableSortedSet<NodeName> Hosts { get; }

    /// <summary>The hosts that fail with their zone, and so with their BMCs and PDUs.</summary>
    public ImmutableSortedSet<NodeName> WithoutDevices { get; }

    /// <summary>The guests that run on the failed hosts.</summary>
    public ImmutableList<AssessedGuest> Guests { get; }

    /// <summary>Null if the guest would run there. The manager's own rules are not asked.</summary>
    public Hindrance? Against(AssessedGuest guest, NodeName host)
    {
        Hindrance Found(Reason reason, string text, bool startFails) =>
            Hindrance.On(host, reason, text.TrimEnd('.'), startFails);

        // A manager that checks nothing ignores the tie, and then fails on what the host lacks.
        if (guest.Found.MayStartAnyway && Lacked(guest, host) is { } lacked)
            return Found(Reasons.CannotStart, lacked, startFails: true);
        if ((guest.Found.Tie ?? guest.Found.Disks.BoundBecause) is { } tie)
            return new(new(Reasons.CannotStart, null, tie), StartFails: !guest.Found.MayStartAnyway);
        if (!_model.Seen.Reports.TryGetValue(host, out var report))
            return Found(Reasons.StandbySilent, "nothing could be checked", startFails: false);
        if (_model.OtherData(guest, host) is { } data)
            return Found(Reasons.CannotStart, data, startFails: false);

        var record = _after.Resources[guest.Id];
        if (DriverFit.Refusal(record, report) is { } refusal)
            return Found(Reasons.CannotStart, refusal, startFails: true);
        if (DiskReplica.Of(guest.Id, report) is { } replica
            && ReplicaLag.Overdue(record, replica, _model.Seen.Clock) is { } lag)
            return Found(Reasons.CannotStart, $"its replica {lag} (see: pvesr status)", startFails: false);
        if (report.DeadUplinks.TryGetValue(guest.Id, out var link))
            return Found(Reasons.NoUplink, $"{link} has no uplink (check its cable and ports: ip link)", false);

        return _round.Choose(record).Candidates.Find(candidate => candidate.Node == host) switch
        {
            { IsComparing: true } => Found(Reasons.Comparing, "its images could not be compared in time", false),
            { Obstacle: Obstacle.Memory } full =>
                Found(Reasons.NoRoom, $"{full.Refusal} (add memory, or shrink or move guests)", startFails: false),
            { Obstacle: Obstacle.Claim } taken => Found(Reasons.NoRoom, taken.Refusal!, startFails: true),
            { Obstacle: Obstacle.Data } other =>
                Found(Reasons.CannotStart, $"{other.Refusal} (give both hosts the same one)", startFails: false),
            _ when report.Standby.Unjudged.TryGetValue(guest.Id, out var names) =>
                Found(Reasons.UnknownSetting, $"only a start would show whether its {names} works", false),
            _ => _model.Cluster.Host(host)!.Checks!.Untried.GetValueOrDefault($"{guest.Id}") is { } suspicion
                ? Found(Reasons.TrialOverdue, $"only a start would show whether this matters: {suspicion}", false)
                : null,
        };
    }

    /// <summary>Takes the guest's memory, ports and devices on that host, for the guests that follow.</summary>
    public void Place(AssessedGuest guest, NodeName host)
    {
        if (!_after.Nodes.ContainsKey(host))
            return;
        var record = _after.Resources[guest.Id];
        if (_round.ReliesOnUse(record, host))
            _overcommitting.Add(guest.Id);
        _round.Reserve(record, host);
    }

    /// <summary>Whether the guest was placed on a host that lacks room for its configured memory.</summary>
    public bool Overcommits(AssessedGuest guest) => _overcommitting.Contains(guest.Id);

    /// <summary>The daemon's verdicts, with these rules and groups.</summary>
    public IEnumerable<GuestVerdict> VerdictsIn(ClusterState state) =>
        new Verdicts(state, _model.Seen, ClusterModel.Settings).If(Names).Moves.Select(move => move.Verdict);

    private string? Lacked(AssessedGuest guest, NodeName host) =>
        _model.Cluster.Host(host)?.Checks?.Report.CannotRun.GetValueOrDefault(guest.Id);
}
