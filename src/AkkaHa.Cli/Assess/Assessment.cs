using System.Collections.Immutable;
using System.Text.RegularExpressions;
using AkkaHa.Cli.Assess.Managers;
using AkkaHa.Cli.Assess.Output;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Assess;

/// <summary>Judges what was read, for the present manager and for AkkaHa.</summary>
internal sealed partial class Assessment
{
    private const int TimeStepSeconds = 5;

    private readonly AssessedCluster _cluster;
    private readonly IManagerRules _rules;
    private readonly ClusterModel _model;
    private readonly ClusterState _takenOver;
    private readonly Dictionary<string, string> _names;

    private Assessment(AssessedCluster cluster, IManagerRules rules)
    {
        (_cluster, _rules, _model) = (cluster, rules, new(cluster, rules.HasArbiter));
        _takenOver = rules.WithRules(_model.State);
        _names = cluster.Guests.ToDictionary(guest => $"{guest.Id}", guest => guest.Name);
    }

    /// <param name="cluster">What was read.</param>
    /// <param name="manager">Its kind.</param>
    /// <param name="fail">The hosts and zones that fail at once; empty for each host and each zone in turn.</param>
    public static Report Of(AssessedCluster cluster, IPresentManager manager, ImmutableSortedSet<NodeName> fail)
    {
        var hosts = cluster.Hosts.Select(host => host.Name).ToList();
        var zones = cluster.Zones.Members.Keys.Select(zone => new NodeName(zone.Value)).ToList();
        if (zones.Intersect(hosts).ToList() is [var both, ..])
            throw new FormatException($"--zone: {both} is the name of a host.");
        if (fail.Except(zones).Concat(cluster.Zones.Labels.Keys).Except(hosts).ToList() is [var unknown, ..])
            throw new FormatException($"{unknown} is not one of the hosts {string.Join(", ", hosts)}.");

        var assessment = new Assessment(cluster, manager.RulesFor(cluster));
        List<FailureReport> failures = fail.IsEmpty
            ? [.. hosts.Concat(zones).Select(name => assessment.If([name]))]
            : [assessment.If(fail)];
        var remarks = HostRemarks.Of(cluster).Concat(assessment._rules.Remarks)
            .Select(remark => remark with { Text = assessment.Clean(remark.Text) })
            .OrderByDescending(remark => remark.Kind).ToList();
        var (exitCode, summary) = ReportSummary.Of(failures, remarks);
        var title = $"{ReportSummary.Count(hosts.Count, "host")} and "
            + $"{ReportSummary.Count(cluster.Guests.Count, "running guest")} under {manager.Title}.";
        var changes = assessment.Changes(failures);
        return new(manager.Kind, title, cluster.Now, exitCode, summary, failures, remarks, changes);
    }

    public static OperatorException ManagedAlready() =>
        new("AkkaHa manages this cluster already. Run 'akkaha status' or 'akkaha plan --fail NODE'.");

    private static Fate FateOf(Outcome outcome) => outcome switch
    {
        { Objection: null } => Fate.Returns,
        { Objection.Reason.State: ProtectionState.Unknown } => Fate.Unknown,
        { Target: null } => Fate.StaysDown,
        { Objection.Reason.Question: Question.Managed } => Fate.ByHand,
        _ => Fate.AtRisk,
    };

    private FailureReport If(ImmutableSortedSet<NodeName> names)
    {
        var failure = new Failure(_model, names);
        var verdicts = failure.VerdictsIn(_takenOver).ToDictionary(verdict => verdict.Id);
        var guests =
            from outcome in _rules.If(failure).ToList()
            let guest = outcome.Guest
            let seconds = outcome.After is { } after
                ? (int?)Math.Ceiling(after.TotalSeconds / TimeStepSeconds) * TimeStepSeconds
                : null
            orderby guest.Host, guest.Id
            select new GuestFate(Clean(guest.Name), guest.Host.Value, FateOf(outcome), outcome.Target?.Value, seconds)
            {
                Reason = outcome.Objection?.Reason.Name,
                Problem = outcome.Objection is { } objection ? Sentence(Clean(objection.Text)) : null,
                FromReplica = outcome.Target is not null && guest.Definition.Driver!.AcceptsDataLoss,
                Overcommits = failure.Overcommits(guest),
                TargetWithAkkaHa = verdicts[guest.Id] is { Objection: null } verdict ? verdict.Target?.Value : null,
                ProblemWithAkkaHa = verdicts[guest.Id] is { State: ProtectionState.Unprotected } lost
                    ? Clean(guest.Found.Tie ?? guest.Found.Disks.BoundBecause ?? lost.Problem)
                    : null,
            };
        var isKnown = failure.Hosts.All(host => _cluster.SurveyOf(host) is { Outage: null });
        return new([.. names.Select(name => name.Value)], isKnown, [.. guests]);
    }

    private List<string> Changes(List<FailureReport> failures)
    {
        var guests = failures.SelectMany(failure => failure.Guests).GroupBy(guest => (guest.Host, guest.Name)).ToList();
        var covered = guests.Count(fates => fates.All(guest => guest.TargetWithAkkaHa is not null));
        var voters = _model.State.Configuration!.Voters.Keys.ToImmutableSortedSet();
        var advice = ZoneVotes.Advice(_cluster.Zones, voters, voters.Except(_cluster.Hosts.Select(host => host.Name)))
            .Select(zone => zone.Text).Except(_rules.Remarks.Select(remark => remark.Text));
        var bare = _cluster.Hosts.Where(host => host.Survey is { Watchdog: null }).Select(host => host.Name).ToList();
        var hasDevice = _rules.HasArbiter && _cluster.Hosts.Count == 2;
        var assumed = hasDevice ? "a watchdog on each host and an arbiter" : "a watchdog on each host";
        return
        [
            $"With {assumed}, {covered} of {ReportSummary.Count(guests.Count, "guest")} would be "
                + "protected. AkkaHa repeats these checks all the time, and skips the hosts that fail them.",
            .. bare.Count > 0
                ? [$"No watchdog is loaded on {string.Join(", ", bare)}. Setup looks for one, or uses a BMC."]
                : (string[])[],
            .. voters.Count == 2 ? ["Two hosts need a third vote: an arbiter on any small machine."] : (string[])[],
            .. hasDevice ? ["The QDevice gives AkkaHa no vote. The arbiter can run on its machine."] : (string[])[],
            .. advice,
            $"Its failover time on these hosts is not known until a drill measures it. Next: {_rules.WayIn}",
        ];
    }

    private string Clean(string text) => Printable.Line(
        SecretText.Hide(Id().Replace(text, id => _names.GetValueOrDefault(id.Value, id.Value))));

    // Other first words may be names. A command at the end gets no period, so that it can be copied.
    private static string Sentence(string text) =>
        text.Split(' ')[0] is "on" or "only" or "its" or "no" or "the"
            ? char.ToUpperInvariant(text[0]) + text[1..]
            : text;

    [GeneratedRegex(@"vm:\d+")]
    private static partial Regex Id();
}
