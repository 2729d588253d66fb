using AkkaHa.Cli.Assess;
using AkkaHa.Cli.Assess.Hosts;
using AkkaHa.Cli.Assess.Managers;
using AkkaHa.Cli.Assess.Output;
using AkkaHa.Cli.Tests.Commands.Pacemaker;
using AkkaHa.Devices.Inventory.Pacemaker;
using AkkaHa.Devices.Processes;
using static AkkaHa.Cli.Tests.Commands.Pacemaker.CibBuilder;

namespace AkkaHa.Cli.Tests.Assess;

/// <summary>
/// Pacemaker runs web1 on h1. The test's scheduler takes the first node that nothing excludes; the suite
/// <c>pacemaker-assess</c> has the real one.
/// </summary>
public sealed class PacemakerRulesTests : IPresentManager
{
    private const string Xml =
        "<domain><name>web1</name><devices><disk><source file='/mnt/vm/1.raw'/></disk></devices></domain>";
    private const string Sbd = "have-watchdog=true|stonith-watchdog-timeout=";

    private CibBuilder _cib = new CibBuilder().Guests("web1");
    private Site _site;
    private bool _hasScheduler = true;
    private bool _balances;

    public PacemakerRulesTests() => _site = SiteOf(3);

    string IPresentManager.Kind => Pacemaker.Name;

    string IPresentManager.Title => "Pacemaker";

    [Fact]
    public void A_healthy_cluster_raises_no_alarm_and_shows_no_password()
    {
        _cib.Bmcs();

        var report = Assess();

        Assert.Equal((0, "h2", 15), (report.ExitCode, First().Target, First().AfterSeconds));
        Assert.Contains(report.Remarks, remark => remark.Name == "fence-untested");
        Assert.DoesNotContain("hunter22", ReportJson.Of(report), StringComparison.Ordinal);
    }

    [Fact]
    public void Kdump_fences_no_host_without_power_and_delays_the_next_level()
    {
        _cib.Device("dump", "fence_kdump", "");
        Assert.Equal(Fate.StaysDown, First().Fate);
        Assert.Contains("crash dump", First().Problem, StringComparison.Ordinal);

        _cib.Bmcs().Add("fencing-topology", """
            <fencing-level target='h1' index='1' devices='dump'/><fencing-level target='h1' index='2' devices='bmc1'/>
            """);

        Assert.Equal((Fate.Returns, 75), (First().Fate, First().AfterSeconds));
    }

    [Theory]
    [InlineData("start", "remote-host")]
    [InlineData("stop", "guest-down")]
    public void A_guest_on_a_remote_host_is_not_down(string lastOperation, string remark)
    {
        _cib.Bmcs().Guests("far").Add("status", $"""
            <node_state id='r1' uname='r1' remote_node='true'><lrm><lrm_resources><lrm_resource id='far'>
            <lrm_rsc_op operation='{lastOperation}' call-id='12' rc-code='0'/>
            <lrm_rsc_op operation='monitor' call-id='9' rc-code='0'/></lrm_resource></lrm_resources></lrm></node_state>
            """);

        Assert.Equal(remark, Assert.Single(Assess().Remarks, each => each.Text.Contains("far")).Name);
    }

    [Theory]
    [InlineData("maintenance mode", "--name maintenance-mode --delete")]
    [InlineData("host in maintenance", "--node h1 --name maintenance --delete")]
    [InlineData("unmanaged by default", "--delete-parameter is-managed")]
    [InlineData("standby", "crm_standby --node h3 --delete")]
    [InlineData("bans", "@id='web1-h2'")]
    [InlineData("old failures", "crm_resource --cleanup --resource web1")]
    [InlineData("opt-in", "no location constraint allows it")]
    [InlineData("failed device", "crm_resource --cleanup --resource bmc1")]
    [InlineData("banned device", "--constraints --resource bmc1")]
    [InlineData("level without its device", "no fence device covers h1")]
    [InlineData("host down", "only 1 of 3 votes")]
    [InlineData("no file", "on h2 and h3, /vm/web1.xml is missing")]
    [InlineData("endless retries", "on h2, no bridge")]
    public void A_guest_that_stays_down_has_a_cause_and_a_remedy(string fault, string expected)
    {
        _cib.Bmcs();
        string Failed(string resource) => $"fail-count-{resource}#start_0=INFINITY";
        _ = fault switch
        {
            "maintenance mode" => (object)_cib.Options("maintenance-mode=true"),
            "host in maintenance" => _cib.Attributes(1, "maintenance=on"),
            "unmanaged by default" => _cib.Add("rsc_defaults", Set("meta_attributes", "is-managed=false")),
            "standby" => _cib.Attributes(2, "standby=on").Attributes(3, "standby=on"),
            "bans" => _cib.Location("web1", "h2", "-INFINITY").Location("web1", "h3", "-1"),
            "old failures" => _cib.Attributes(2, Failed("web1")).Attributes(3, Failed("web1")),
            "opt-in" => _cib.Options("symmetric-cluster=false").Location("web1", "h1", "1").Location("bmc1", "h2", "1"),
            "failed device" => _cib.Attributes(2, Failed("bmc1")).Location("bmc1", "h3", "-INFINITY"),
            "banned device" => _cib.Location("bmc1", "h2", "-INFINITY").Location("bmc1", "h3", "-INFINITY"),
            "level without its device" => _cib.Add("fencing-topology", "<fencing-level target='h1' devices='bmc2'/>"),
            "host down" => _cib.Offline(3),
            "no file" => _site.Text("/vm/web1.xml", "", "h2").Text("/vm/web1.xml", "", "h3"),
            _ => (_cib.Options("start-failure-is-fatal=false"), _site.Refuses("h2", 1, "no bridge")),
        };

        AssertFate(Fate.StaysDown, expected);
    }

    [Fact]
    public void After_a_failed_start_the_next_host_is_tried()
    {
        _cib.Bmcs();
        _site.Refuses("h2", 1, "no bridge");

        Assert.Equal((Fate.Returns, "h3"), (First().Fate, First().Target));
    }

    [Theory]
    [InlineData("1.raw", "old.raw", "without /mnt/vm/1.raw")]
    [InlineData("<devices>", "<vcpu>9</vcpu><devices>", "differs between h1 and h2")]
    public void A_guest_whose_file_is_outdated_on_the_target_is_at_risk(string part, string other, string expected)
    {
        _cib.Bmcs();
        _site.Text("/vm/web1.xml", Xml.Replace(part, other, StringComparison.Ordinal), "h2");

        AssertFate(Fate.AtRisk, expected);
    }

    [Fact]
    public void Without_fencing_a_guest_comes_back_at_the_risk_of_running_twice()
    {
        _cib.Options("stonith-enabled=false");

        AssertFate(Fate.AtRisk, "run twice");
    }

    [Theory]
    [InlineData("40s", 50)]
    [InlineData("-1", 30)]
    [InlineData("0", null)]
    public void Diskless_SBD_takes_the_time_that_Pacemaker_waits_for_it(string wait, int? seconds)
    {
        _cib.Options(Sbd + wait);
        _site.Text(Pacemaker.SbdText, "SBD_WATCHDOG_TIMEOUT=5\nSBD_WATCHDOG_TIMEOUT=\"10\"");

        Assert.Equal(seconds, First().AfterSeconds);
    }

    [Theory]
    [InlineData(20, 30)]
    [InlineData(120, null)]
    public void SBD_with_a_disk_takes_its_msgwait_unless_the_fence_times_out(int wait, int? seconds)
    {
        _cib.Options(Sbd + "0").Device("sbd", "fence_sbd", "");
        _site.Text(Pacemaker.SbdHeaderText, $"Timeout (loop)     : 1\nTimeout (msgwait)  : {wait}\n");

        Assert.Equal(seconds, First().AfterSeconds);
    }

    [Theory]
    [InlineData("", false, "only 1 of 2 votes")]
    [InlineData("two_node: 1", false, null)]
    [InlineData("two_node: 1", true, "SBD would reset the other host")]
    public void Two_hosts_need_two_node_and_more_than_diskless_SBD(string quorum, bool hasSbd, string? expected)
    {
        (_cib, _site) = (new CibBuilder(2).Guests("web1"), SiteOf(2, quorum));
        _ = hasSbd ? _cib.Options(Sbd + "10") : _cib.Bmcs();

        AssertFate(expected is null ? Fate.Returns : Fate.StaysDown, expected ?? "");
    }

    [Fact]
    public void A_guest_that_would_be_restarted_although_its_host_survives_is_named()
    {
        _cib.Bmcs();
        _balances = true;

        Assert.Contains("restart web1", Assess().Remarks[0].Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_BMC_fails_with_its_zone()
    {
        _site.Text(Pacemaker.CibText, _cib.Bmcs().ToString());

        Assert.Equal("device-in-zone", _site.Assess("a", "a=h1").Failures[0].Guests[0].Reason);
    }

    [Fact]
    public void Without_the_scheduler_the_outcome_is_unknown()
    {
        _cib.Bmcs();
        _hasScheduler = false;

        AssertFate(Fate.Unknown, "crm_simulate");
    }

    [Fact]
    public void A_guest_outside_Pacemaker_and_a_resource_without_a_guest_are_both_named()
    {
        _cib = new CibBuilder().Bmcs().Guests("mail");

        AssertFate(Fate.StaysDown, "VirtualDomain");
        Assert.Contains(Assess().Remarks, remark => remark.Name == "guest-down");
    }

    [Fact]
    public void The_verdict_for_AkkaHa_has_the_constraints_that_it_would_take_over()
    {
        _cib.Bmcs().Location("web1", "h2", "-INFINITY");

        Assert.Equal("h3", First().TargetWithAkkaHa);
    }

    [Fact]
    public void A_blocked_move_and_a_live_migration_are_no_starts() => Assert.Equal(
        new Dictionary<string, string> { ["a"] = "h2", ["d"] = "h3" },
        PacemakerScheduler.Starts("""
            <pacemaker-result><actions><rsc_action action="move" resource="a" source="h1" dest="h2"/>
            <rsc_action action="move" resource="b" source="h1" dest="h2" blocked="true"/>
            <rsc_action action="stop" resource="c" node="h1"/><rsc_action action="start" resource="d" node="h3"/>
            <rsc_action action="migrate" resource="e" source="h2" dest="h3"/></actions></pacemaker-result>
            """));

    Task<Dictionary<string, string>?> IPresentManager.ReadAsync(IToolRunner tools) => throw new NotSupportedException();

    IEnumerable<Member> IPresentManager.Members(HostSurvey host) => [];

    IManagerRules IPresentManager.RulesFor(AssessedCluster cluster) => new PacemakerRules(cluster, Schedule);

    private Dictionary<string, string>? Schedule(SchedulerInput input) => !_hasScheduler ? null : (
        from guest in input.Cib.Guests
        where input.Failed.Contains("h1") || _balances
        from node in input.Cib.Nodes
        where node is { IsOnline: true, IsInStandby: false } && !node.HasFailedToStart(guest)
            && !input.Failed.Contains(node.Name) && !input.Bans.Contains((guest.Id, node.Name))
            && input.Cib.ScoreOf(guest, node, CibConstraint.AllOf(input.Cib)) >= 0
        select (guest.Id, node.Name)).Take(1).ToDictionary();

    private Site SiteOf(int hosts, string quorum = "") => new Site(this, hosts).Guest("h1", 1).Text("/vm/web1.xml", Xml)
        .Text(Pacemaker.CorosyncText, Site.CorosyncConf(hosts, quorum)).Text(Pacemaker.QuorumText, "");

    private Report Assess() => _site.Text(Pacemaker.CibText, _cib.ToString()).Assess();

    private GuestFate First() => Assess().Failures[0].Guests[0];

    private void AssertFate(Fate fate, string text)
    {
        Assert.Equal(fate, First().Fate);
        Assert.Contains(text, First().Problem ?? "", StringComparison.OrdinalIgnoreCase);
    }
}
