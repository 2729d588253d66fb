using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Outages;
using AkkaHa.Devices.Events;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;
using static AkkaHa.Simulation.Tests.World.ScriptedCluster;

namespace AkkaHa.Simulation.Tests.World;

public sealed class OutageTests
{
    private Func<WorldSettings, WorldSettings> _shape = world => world with { HasBmcs = true };

    private ScriptedCluster Cluster => field ??= new(shape: world => OneGuestCluster.LeavingFencedOff(_shape(world)));

    private List<StoredEvent> Alerts => Cluster.World.Oracles.Availability.Alerts;

    private Machine Crm => Cluster.World.Machine(Cluster.Ask<StatusReply>(StatusRequest.Instance).CrmNode!.Value);

    [SimulatedFact]
    public void A_power_cut_of_the_CRM_s_host_raises_two_alerts_however_long_it_stays_off()
    {
        var victim = With(Crm, 1, 2);
        var cutAt = Cluster.World.Elapsed;

        Cut(victim);
        Cluster.Await(() => Cluster.Running.Count == 2, 60);
        var down = Cluster.World.Elapsed - cutAt;
        Cluster.Run(660);
        victim.PowerOn();
        Cluster.Run(60);

        Assert.Equal([EventKinds.NodeLost, EventKinds.OutageEnded], Cluster.Alerts);
        Assert.Equal([Severity.Critical, Severity.Info], Alerts.Select(alert => alert.Severity));
        Assert.Equal(Alerts[0].Key, Alerts[1].Key);
        Assert.Matches(
            $@"^{victim.Name} failed; 2 of 2 guests run again after [\d.]+ s\. "
            + "Proven off after .* by its fence device .*"
            + $@"Recovered: vm:1.* on n\d after .*Still open: {victim.Name} has not returned$",
            Alerts[1].Text);
        var outage = Assert.Single(Cluster.Ask<OutageReply>(new OutageQuery()).Outages);
        Assert.InRange((outage.EndedAt - outage.BeganAt - down)!.Value.TotalSeconds, -0.1, 1.5);
        Assert.False(outage.IsCurrent || outage.OwesAlert);
    }

    [SimulatedFact]
    public void A_host_that_only_its_watchdog_proves_off_raises_two_alerts()
    {
        _shape = world => world with { HasBmcs = true, NodeConfiguration = "watchdog.device = simulated" };
        var victim = With(Crm, 1);

        Inject(FaultKind.BmcDead, 600, victim);
        Inject(FaultKind.PduDead, 600, victim);
        Cluster.Run(0.1);
        Cut(victim);
        Cluster.Run(200);

        Assert.Equal([EventKinds.NodeLost, EventKinds.OutageEnded], Cluster.Alerts);
        Assert.Equal(ProofKind.Bound, Assert.Single(Cluster.State.Outages).Proof?.Kind);
    }

    [SimulatedFact]
    public void A_guest_that_waits_stays_in_the_outage_of_its_own_node_when_another_one_fails()
    {
        _shape = world => world with { HasBmcs = true, Nodes = [.. world.Nodes, new("n4"), new("n5")] };
        var (first, second) = (With(Cluster.Hosts[2], 1), With(Cluster.Hosts[1], 2));
        var group = new ResourceGroup(new("only"), ImmutableSortedDictionary<NodeName, int>.Empty.Add(first.Name, 1))
        { Restricted = true };
        Cluster.Commit(new PutGroup(group));
        Cluster.Add(2, Vm(3) with { Group = group.Name });
        Alerts.Clear();

        Cut(first);
        Cluster.Run(60);
        Assert.Equal([EventKinds.NodeLost, EventKinds.ResourceWaiting], Cluster.Alerts);
        Assert.Matches(@"^n3 failed; 1 of 2 guests run again after .* vm:3.* is down", Alerts[1].Text);
        Cut(second);
        Cluster.Run(60);
        first.PowerOn();
        Cluster.Await(() => Alerts.Count(alert => alert.Kind == EventKinds.OutageEnded) == 2, 90);

        Assert.Equal([true, false], Cluster.State.Outages.Select(outage => outage.Guests.ContainsKey(Vm(3).Id)));
        Assert.Equal(5, Alerts.Count);
        Assert.Equal([Alerts[0].Key, Alerts[0].Key], [Alerts[1].Key, Alerts[4].Key]);
        Assert.StartsWith("n3 failed; 2 of 2 guests run again", Alerts[4].Text, StringComparison.Ordinal);
    }

    [SimulatedFact]
    public void The_outage_of_a_host_in_maintenance_goes_on_to_its_end()
    {
        var victim = Cluster.Hosts[2];
        Cluster.Commit(new SetMaintenance(victim.Name, true));

        Cut(victim);
        Cluster.Run(40);

        Assert.Equal([EventKinds.NodeLost, EventKinds.OutageEnded], Cluster.Alerts);
        var outage = Assert.Single(Cluster.Ask<StatusReply>(StatusRequest.Instance).Outages);
        Assert.Equal("n3 failed; it ran no guests", OutageTexts.Summary(outage));
        Assert.True(outage is { Proof: not null, IsOpen: false, IsNodeAway: true });
    }

    [SimulatedFact]
    public void A_host_that_is_back_before_it_is_missed_has_an_outage_too()
    {
        With(Cluster.Hosts[2], 1);

        Cluster.Hosts.ForEach(Cut);
        Cluster.World.PowerOn();
        Cluster.Run(90);

        Assert.Equal([EventKinds.NodeLost, EventKinds.OutageEnded], Cluster.Alerts);
        Assert.True(Assert.Single(Cluster.State.Outages) is { Cause: OutageCause.Rebooted, IsCurrent: false });
    }

    [SimulatedFact]
    public void A_cluster_with_an_older_node_keeps_no_record_and_alerts_as_before()
    {
        var mixed = new ScriptedCluster(
            prepare: world => world.Configuration.SetLevel(new("n1"), FeatureLevel.Oldest), shape: _shape);
        mixed.Add(2, Vm(1));

        Cut(mixed.Hosts[2]);
        mixed.Run(30);
        mixed.Hosts[2].PowerOn();
        mixed.Run(60);

        Assert.Equal([EventKinds.NodeLost, EventKinds.ProblemCleared], mixed.Alerts);
        Assert.Single(mixed.World.Oracles.Availability.Alerts.DistinctBy(alert => alert.Key));
        Assert.Empty(mixed.State.Outages);
    }

    [SimulatedFact]
    public void A_crash_and_restart_raise_one_alert()
    {
        Inject(FaultKind.GuestCrash, 1, With(Cluster.Hosts[1], 1));
        Cluster.Run(60);

        Assert.Equal([EventKinds.GuestCrashed], Cluster.Alerts);
        Assert.Matches("^vm:1.* crashed on n2; it runs again on n2 after ", Alerts[0].Text);
    }

    [SimulatedTheory]
    [InlineData("power-off")]
    [InlineData("partition")]
    [InlineData("storage")]
    public void Every_alert_of_a_drill_says_so(string kind)
    {
        _shape = world => world with { HasBmcs = true, HasStorage = true };
        var victim = With(Cluster.Hosts[1], 1);

        var drill = new BeginDrill(Core.Decisions.Drills.DrillTexts.Kind(kind), victim.Name);
        Cluster.Commit(drill with { RisksAll = true, Rto = TimeSpan.FromMinutes(2) });
        Cluster.Await(() => Cluster.State.OpenDrill is null, 400);
        Cluster.Run(40);

        Assert.Single(Cluster.Alerts, EventKinds.OutageEnded);
        Assert.All(Alerts, alert => Assert.Equal(("Drill: ", Severity.Info), (alert.Text[..7], alert.Severity)));
        Assert.Equal(Cluster.State.Drills[0].Index, Assert.Single(Cluster.State.Outages).Drill);
    }

    [SimulatedFact]
    public void The_last_node_delivers_the_alerts_of_a_sender_that_has_died()
    {
        var sender = Crm;
        Cluster.World.Oracles.Availability.RefusesAlerts = true;
        Cut(With(Cluster.Hosts.First(host => host != sender), 1));
        Cluster.Run(30);

        Cut(sender);
        Cluster.Run(30);
        Cluster.World.Oracles.Availability.RefusesAlerts = false;
        Cluster.Run(10);

        Assert.Equal([EventKinds.NodeLost, EventKinds.OutageEnded], Cluster.Alerts.Where(IsOfOutage));
    }

    [SimulatedTheory]
    [InlineData(0)]
    [InlineData(0.5)]
    public void A_CRM_that_dies_as_it_declares_a_node_lost_leaves_each_alert_raised_once(double seconds)
    {
        _shape = world => world with { HasBmcs = true, Nodes = [.. world.Nodes, new("n4"), new("n5")] };
        var crm = Crm;
        var victim = With(Cluster.Hosts.Last(host => host != crm), 1);

        Cut(victim);
        Cluster.Await(() => !Cluster.State.Outages.IsEmpty, 30);
        Cluster.Run(seconds);
        Cut(crm);
        Cluster.Run(60);

        Assert.Equal(
            [EventKinds.NodeLost, EventKinds.OutageEnded],
            Alerts.Where(alert => alert.Subject == victim.Name.Value).Select(alert => alert.Kind).Where(IsOfOutage));
    }

    [SimulatedFact]
    public void A_survivor_shows_the_history_of_a_dead_host_even_if_it_was_away_at_the_time()
    {
        var crm = Crm;
        var away = Cluster.Hosts.First(host => host != crm);
        Cut(away);
        Cluster.Run(20);
        With(crm, 1);
        away.PowerOn();
        Cluster.Await(() => Cluster.State.Nodes[away.Name].IsOnline, 90);
        Assert.Empty(History().Gaps);
        Cluster.Commit(new SetShutdownPolicy(ShutdownPolicy.Migrate));
        Cluster.Run(0.05);

        Cut(crm);
        Cluster.Run(30);

        var history = History();
        Assert.Equal(2, history.Events.Count(e => e.Node == crm.Name && e.Kind == EventKinds.OperatorCommand));
        Assert.Single(history.Events, e => e.Node == crm.Name && e.Kind == EventKinds.ResourceStarted);
        Assert.Equal(2, history.Events.Count(e => e.Kind == EventKinds.OutageEnded));
        Assert.Equal(crm.Name, Assert.Single(history.Gaps).Node);
    }

    private static bool IsOfOutage(string kind) => kind is EventKinds.NodeLost or EventKinds.OutageEnded;

    private EventsReply History() => Cluster.Ask<EventsReply>(new HistoryRequest(DateTimeOffset.UnixEpoch));

    private Machine With(Machine host, params int[] guests)
    {
        foreach (var number in guests)
            Cluster.Add(Cluster.Hosts.IndexOf(host), Vm(number));
        Cluster.Run(10);
        return host;
    }

    private static void Cut(Machine host) => host.PowerOff("the test");

    private void Inject(FaultKind kind, int seconds, Machine host) =>
        new FaultInjector(Cluster.World).Schedule(new(kind, 0, seconds, [host.Name.Value]));
}
