using System.Collections.Immutable;
using AkkaHa.Cli.Assess.Hosts;
using AkkaHa.Cli.Assess.Managers;
using AkkaHa.Cli.Assess.Output;
using AkkaHa.Cli.Commands.Proxmox;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Tests.Assess;

public sealed class StockProxmoxTests
{
    private const string Device = "device {\nmodel: net\nvotes: 1\n}";

    [Fact]
    public void A_healthy_cluster_spreads_the_guests_of_a_host_and_raises_no_alarm()
    {
        var report = Cluster().Guest("h1", 101).Assess();

        Assert.Equal((0, "OK: 2 of 2 guests would come back"), (report.ExitCode, report.Summary));
        Assert.Equal(
            [("h2", 140), ("h3", 140)], report.Failures[0].Guests.Select(g => (g.Target, g.AfterSeconds ?? 0)));
    }

    [Fact]
    public void The_loss_of_the_CRM_takes_a_minute_longer() =>
        Assert.Equal(200, Cluster().Text("ha/manager_status", """{"master_node":"h1"}""").FateOf().AfterSeconds);

    [Theory]
    [InlineData(true, Fate.AtRisk)]
    [InlineData(false, Fate.StaysDown)]
    internal void A_guest_that_only_AkkaHa_keeps_on_its_host_is_a_loss_of_the_switch(bool mayStart, Fate fate)
    {
        var site = Cluster().Guest("h2", 101, guest => guest with
        {
            Disks = GuestDisks.None with { BoundBecause = "Its bind mount is local." },
            MayStartAnyway = mayStart,
        });

        var report = site.Assess();

        Assert.Equal(fate, report.Failures[1].Guests[0].Fate);
        Assert.Equal(mayStart ? 1 : 0, SwitchLosses.Of(report, new Dictionary<string, string>()).Count);
    }

    [Fact]
    public void A_bind_mount_that_the_target_lacks_fails_the_start()
    {
        var site = Cluster().Guest("h1", 101, guest => guest with { Tie = "It is local.", MayStartAnyway = true })
            .Refuses("h2,h3", 101, "its mp0 needs /srv");

        Assert.Equal(Fate.StaysDown, site.FateOf(1).Fate);
        Assert.Equal("On h2 and h3, its mp0 needs /srv", site.FateOf(1).Problem);
    }

    [Fact]
    public void A_rule_that_Proxmox_drops_keeps_no_guest_down()
    {
        var site = Cluster().Guest("h2", 101).Guest("h3", 102).Guest("h1", 103).Text(
            "ha/rules.cfg",
            "resource-affinity: spread\n\taffinity negative\n\tresources vm:100,vm:101,vm:102,vm:103\n");

        Assert.Equal(Fate.Returns, site.FateOf().Fate);
        Assert.Contains(site.Assess().Remarks, remark => remark.Name == "ignored-rule");
    }

    [Fact]
    public void Two_nodes_with_a_QDevice_are_told_of_the_arbiter()
    {
        var site = Cluster(2).Text("corosync.conf", Site.CorosyncConf(2, Device));

        Assert.StartsWith("With a watchdog on each host and an arbiter", site.Assess().WithAkkaHa[0]);
    }

    [Fact]
    public void A_guest_outside_HA_is_a_warning()
    {
        var site = Cluster().Text("ha/resources.cfg", "");

        AssertFate(Fate.StaysDown, "ha-manager add", site);
        Assert.Equal(1, site.Assess().ExitCode);
    }

    [Theory]
    [InlineData("ha/rules.cfg", "node-affinity: pin\n\tnodes h1\n\tresources vm:100\n\tstrict 1", "pin allows no")]
    [InlineData("ha/resources.cfg", "vm: 100\n\tstate ignored", "--state started")]
    [InlineData("ha/manager_status", """{"disarm":{"mode":"freeze"}}""", "arm-ha")]
    [InlineData("ha/manager_status", """{"service_status":{"vm:100":{"node":"h1","state":"freeze"}}}""", "frozen")]
    [InlineData("ha/manager_status", """{"node_status":{"h2":"unknown"}}""", "1 of 3 votes")]
    [InlineData("ha/manager_status", """{"node_status":{"h2":"maintenance","h3":"maintenance"}}""", "maintenance")]
    [InlineData("pve-ha-crm", "inactive", "systemctl start pve-ha-crm")]
    [InlineData("pve-ha-lrm", "failed", "systemctl start pve-ha-lrm")]
    [InlineData("watchdog-mux", "failed", "Nothing fences h1")]
    [InlineData("corosync.conf", "", "in no cluster")]
    public void A_fault_of_the_manager_keeps_the_guest_down(string name, string text, string problem) =>
        AssertFate(Fate.StaysDown, problem, Cluster().Text(name, text));

    [Fact]
    public void Two_hosts_need_a_quorum_device_that_votes()
    {
        Site WithDevice(int votes) => Cluster(2, Device).Text("votes", $"  0x00000000          {votes}     Qdevice");

        AssertFate(Fate.StaysDown, "pvecm qdevice setup", Cluster(2));
        Assert.Equal(0, WithDevice(1).Assess().ExitCode);
        AssertFate(Fate.StaysDown, "1 of 3 votes", WithDevice(0));
    }

    [Fact]
    public void Priorities_and_affinity_choose_the_target()
    {
        var site = Cluster().Guest("h1", 101);
        const string Ranked = "node-affinity: up\n\tnodes h2:1,h3:2\n\tresources vm:100";
        const string Together = "resource-affinity: pair\n\taffinity positive\n\tresources vm:100,vm:101";

        Assert.Equal("h2", site.Text("ha/rules.cfg", Together).FateOf(1).Target);
        Assert.Equal("h3", site.Text("ha/rules.cfg", Ranked).FateOf().Target);
    }

    [Fact]
    public void It_tries_a_host_that_AkkaHa_would_skip()
    {
        var site = Cluster().Refuses("h2", 100, "it lacks the bridge vmbr7");

        AssertFate(Fate.Unknown, "then on h3", site);
        Assert.Equal("h3", site.FateOf().TargetWithAkkaHa);
        AssertFate(Fate.StaysDown, "On h2, it lacks", site.Text("ha/resources.cfg", "vm: 100\n\tmax_relocate 0"));
    }

    [Fact]
    public void A_scheduler_that_goes_by_load_may_choose_any_host() => AssertFate(
        Fate.Unknown, "on h3, no bridge",
        Cluster().Text("datacenter.cfg", "crs: ha=static").Refuses("h3", 100, "no bridge"));

    [Fact]
    public void It_starts_a_guest_from_an_overdue_replica()
    {
        var site = Cluster().Finds("h2,h3", 100, (checks, id) => checks with
        {
            Report = checks.Report with
            {
                Replicas = checks.Report.Replicas.Add(id, Site.Now.AddDays(-3)),
                ReplicaDeadlines = checks.Report.ReplicaDeadlines.Add(id, Site.Now.AddDays(-2)),
            },
        });

        AssertFate(Fate.AtRisk, "lacks the writes of 3 days (see: pvesr status)", site);
        Assert.Equal(2, site.Assess().ExitCode);
    }

    [Fact]
    public void A_guest_that_returns_from_a_replica_says_so()
    {
        var driver = new DriverDefinition(DriverDefinition.Proxmox) { Content = DriverDefinition.Replicated };
        var site = Cluster().Guest("h2", 101, g => g with { Definition = g.Definition with { Driver = driver } });

        Assert.Equal("on h1, from a replica", ReportText.Rows(site.Assess("h2")).Single().Cells[2]);
    }

    [Fact]
    public void The_guests_of_a_host_compete_for_the_room()
    {
        var site = Cluster(2, Device).Guest("h1", 101, memoryMib: 7500);

        Assert.Equal([Fate.Returns, Fate.AtRisk], site.Assess().Failures[0].Guests.Select(guest => guest.Fate));
    }

    [Theory]
    [InlineData(500, "Returns")]
    [InlineData(7000, "AtRisk")]
    public void A_guest_that_uses_little_memory_returns_with_overcommit(int usedMib, string fate)
    {
        var site = Cluster(2, Device).Guest("h1", 101, memoryMib: 7500)
            .Finds("h1", 101, (checks, id) => Measured(checks, new(100, None.Add(id, usedMib))))
            .Finds("h2", 101, (checks, _) => Measured(checks, new(5000, None) { AllowsOvercommit = true }));

        var guest = site.FateOf(1);

        Assert.Equal((fate, true), ($"{guest.Fate}", guest.Overcommits));
        Assert.Equal(guest.Fate == Fate.Returns ? "h2" : null, guest.TargetWithAkkaHa);
        Assert.False(site.FateOf().Overcommits);
    }

    [Fact]
    public void An_unreachable_host_is_reported_and_the_rest_is_assessed()
    {
        var report = Cluster().Guest("h1", 101).Unreachable("h3").Assess();

        Assert.Equal([Fate.Returns, Fate.Unknown], report.Failures[0].Guests.Select(guest => guest.Fate));
        Assert.Equal(
            (1, "host-unreachable", false), (report.ExitCode, report.Remarks[0].Name, report.Failures[2].IsKnown));
    }

    [Fact]
    public void Links_on_one_NIC_are_a_warning()
    {
        var site = Cluster();
        site.Hosts["h2"].Nics["10.0.1.2"] = ["eth0"];

        Assert.Contains("one NIC on h2 (eth0).", site.Assess().Remarks[0].Text);
    }

    [Fact]
    public void A_zone_with_most_votes_is_not_survived()
    {
        var report = Cluster().Assess("", "a=h1,h2");

        Assert.Equal(["h1", "h2", "h3", "a"], report.Failures.Select(failure => failure.Fails[0]));
        Assert.Equal(("no-quorum", "zone-votes"), (report.Failures[3].Guests[0].Reason, report.Remarks[0].Name));
        Assert.Equal(0, Cluster(4, Device).Assess("a", "a=h1,h2", "b=h3,h4").ExitCode);
    }

    [Fact]
    public void A_cluster_that_AkkaHa_manages_is_refused() =>
        Assert.Throws<OperatorException>(() => Cluster().Text("taken-over", "").Assess());

    private static ImmutableSortedDictionary<ResourceId, int> None => ImmutableSortedDictionary<ResourceId, int>.Empty;

    private static HostChecks Measured(HostChecks checks, MemoryUse use) =>
        checks with { Report = checks.Report with { Standby = checks.Report.Standby with { Memory = use } } };

    private static void AssertFate(Fate fate, string problem, Site site)
    {
        Assert.Contains(problem, site.FateOf().Problem);
        Assert.Equal(fate, site.FateOf().Fate);
    }

    private static Site Cluster(int hosts = 3, string quorum = "") => new Site(new StockProxmox(new()), hosts)
        .Text("corosync.conf", Site.CorosyncConf(hosts, quorum)).Text("ha/resources.cfg", "vm: 100\n\nvm: 101\n")
        .Text("ha/groups.cfg", "").Text("ha/rules.cfg", "").Text("ha/manager_status", "").Text("datacenter.cfg", "")
        .Guest("h1", 100);
}
