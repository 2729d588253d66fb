using System.Text.Json;
using AkkaHa.Cli.Assess;
using AkkaHa.Cli.Assess.Hosts;
using AkkaHa.Cli.Assess.Managers;
using AkkaHa.Cli.Assess.Output;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using Spectre.Console;

namespace AkkaHa.Cli.Tests.Assess;

public sealed class AssessmentTests
{
    private readonly Site _site = new Site(new NoManager()).Guest("h1", 1);

    [Fact]
    public void Without_a_manager_a_person_starts_the_guest_on_a_host_that_can_run_it()
    {
        var report = _site.Refuses("h2", 1, "no bridge").Assess();

        Assert.Equal((Fate.ByHand, "h3"), (_site.FateOf().Fate, _site.FateOf().Target));
        Assert.Equal("WARNING: 0 of 1 guest would come back; 1 only by hand", report.Summary);
        Assert.Contains("1 of 1 guest would be protected", report.WithAkkaHa[0]);
    }

    [Fact]
    public void A_guest_that_no_host_can_start_is_critical()
    {
        var report = _site.Refuses("h2,h3", 1, "no bridge (create it)").Assess();

        Assert.Equal((2, "On h2 and h3, no bridge (create it)"), (report.ExitCode, _site.FateOf().Problem));
        Assert.Contains("0 of 1 guest would be protected", report.WithAkkaHa[0]);
    }

    [Theory]
    [InlineData(8, "nas:/vm", 0, true)]
    [InlineData(7, "nas-by-another-name:/vm", 1, true)]
    [InlineData(8, "old-nas:/vm", 0, false)]
    [InlineData(7, "nas:/snapshot", 60, false)]
    [InlineData(8, null, 0, false)]
    public void A_disk_must_be_the_same_file(ulong inode, string? share, int minutesOlder, bool isSame)
    {
        _site.Finds("h2,h3", 1, (checks, id) =>
        {
            var writtenAt = Site.Now.UtcDateTime.AddMinutes(-minutesOlder);
            checks.Stamps[$"{id}"] = [new("/mnt/vm/1.raw", inode, share, writtenAt)];
            return checks;
        });

        var fate = _site.FateOf();
        Assert.Equal((isSame, isSame), (fate.Fate == Fate.ByHand, fate.TargetWithAkkaHa is not null));
    }

    [Fact]
    public void A_disk_that_a_host_cannot_read_rules_it_out() => Assert.Contains(
        "cannot read /mnt/vm/1.raw",
        _site.Finds("h2,h3", 1, (checks, _) => checks with { Stamps = [] }).FateOf().Problem);

    [Fact]
    public void A_host_must_have_the_LUN_below_a_volume()
    {
        var lun = new GuestDisks([new("/dev/san/web", FingerprintKind.Device, "naa.1")]);
        _site.Guest("h1", 2, guest => guest with { Disks = lun });
        Assert.Contains("lacks the LUN of /dev/san/web", _site.FateOf(1).Problem);

        _site.Finds("h3", 2, (checks, id) =>
            checks with { Report = checks.Report with { Disks = checks.Report.Disks.Add(id, lun) } });
        Assert.Equal("h3", _site.FateOf(1).Target);
    }

    [Fact]
    public void A_domain_on_two_hosts_is_critical() => Assert.Equal(
        (2, "runs-twice"), (_site.Guest("h2", 1).Assess().ExitCode, _site.Assess().Remarks[0].Name));

    [Theory]
    [InlineData("h9", "a=h1")]
    [InlineData("", "a=h9")]
    [InlineData("", "h2=h1")]
    [InlineData("", "a=h1,h1")]
    [InlineData("", "h1")]
    public void Unknown_hosts_and_malformed_zones_are_refused(string fail, string zone) =>
        Assert.Throws<FormatException>(() => _site.Assess(fail, zone));

    [Fact]
    public void No_output_has_a_secret_or_lets_a_name_act()
    {
        const string Name = "<script>[red]\u001b[2J";
        var report = _site.Guest("h1", 2, guest => guest with { Definition = guest.Definition with { Name = Name } })
            .Refuses("h2,h3", 2, "iscsi://root%hunter22@san/lun is refused").Assess();
        using var written = new StringWriter();
        var console = AnsiConsole.Create(new() { Ansi = AnsiSupport.No, Out = new AnsiConsoleOutput(written) });
        ReportText.Write(console, report);
        var (text, html, json) = ($"{written}", ReportHtml.Of(report), ReportJson.Of(report));

        Assert.All([text, html, json], output => Assert.DoesNotMatch("hunter22|\u001b\\[2J|u001B|vm:\\d", output));
        Assert.Contains("<script>[red]", text);
        Assert.Contains("&lt;script&gt;", html);
        Assert.DoesNotMatch("<script|src=|href=", html);
        Assert.Contains("\"fate\": \"stays-down\"", json);
    }

    [Fact]
    public async Task One_host_leads_to_the_others_and_each_is_read_once()
    {
        var site = new Site(new StockProxmox(new())).Text("corosync.conf", Site.CorosyncConf(3)).Guest("h2", 100);
        List<string> reached = [];
        Task<AskHost> Connect(Member host)
        {
            reached.Add(host.Address);
            var name = host.Address == "alias" ? "h1"
                : host.Address == "10.0.0.2" ? "h2"
                : throw new IOException("No route");
            var checks = new HostChecks(ClusterModel.EmptyReport(new(name)), [], []);
            var answers = new Queue<string>(
            [
                JsonSerializer.Serialize(site.Hosts[name], HostJson.Default.HostSurvey),
                JsonSerializer.Serialize(checks, HostJson.Default.HostChecks),
            ]);
            return Task.FromResult<AskHost>(_ => Task.FromResult(answers.Dequeue()));
        }

        var (cluster, manager) = await new ClusterReader(Connect, new([]), _ => { }).ReadAsync(["alias"]);

        Assert.Equal(["alias", "10.0.0.2", "10.0.0.3"], reached);
        Assert.Equal(["h1 ", "h2 ", "h3 No route"], cluster.Hosts.Select(host => $"{host.Name} {host.Error}"));
        Assert.Equal(("proxmox", "vm:100"), (manager.Kind, cluster.Guests.Single().Name));
    }

    [Theory]
    [InlineData("", "h1", false)]
    [InlineData("two_node: 1", "h2", true)]
    [InlineData("auto_tie_breaker: 1", "h1", true)]
    [InlineData("auto_tie_breaker: 1", "h2", false)]
    [InlineData("auto_tie_breaker: 1\nauto_tie_breaker_node: highest", "h2", true)]
    public void One_of_two_nodes_has_quorum_only_by_an_option(string quorum, string alive, bool hasQuorum) =>
        Assert.Equal(
            hasQuorum,
            new Corosync(Site.CorosyncConf(2, quorum)).QuorumLoss(new HashSet<NodeName> { new(alive) }) is null);
}
