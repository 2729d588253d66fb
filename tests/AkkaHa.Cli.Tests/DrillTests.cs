using System.Text.Json.Nodes;

namespace AkkaHa.Cli.Tests;

[Collection(LabCollection.Name)]
[Trait("Tier", "System")]
public sealed class DrillTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    [Requires("qemu-system-x86_64", "ipmi_sim", "ipmitool")]
    [Trait("Tier", "Long")]
    public async Task The_power_cut_of_the_CRMs_node_is_survived_with_QEMU_and_real_BMCs()
    {
        var report = await Drill("power-off", "--hypervisor", "qemu", "--power", "ipmi");

        Assert.Equal("qemu", (string)report["hypervisor"]!);
        AssertFailover(report, "power-cut");
    }

    [Fact]
    public async Task A_power_cut_is_survived_with_Redfish() =>
        AssertFailover(await Drill("power-off", "--hypervisor", "embedded", "--power", "redfish"), "power-cut");

    [Fact]
    public async Task A_power_cut_is_survived_with_smart_plugs() =>
        AssertFailover(await Drill("power-off", "--hypervisor", "embedded", "--power", "plugs"), "power-cut");

    [Fact]
    [Trait("Tier", "Quick")]
    public async Task The_power_cut_of_the_CRMs_node_is_survived_with_the_labs_own_hypervisor_and_power_controller()
    {
        var report = await Drill("power-off", "--hypervisor", "embedded", "--power", "controller");

        Assert.Equal("embedded", (string)report["hypervisor"]!);
        AssertFailover(report, "power-cut");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_node_whose_daemon_alone_was_killed_is_fenced_before_any_of_its_VMs_starts_elsewhere() =>
        AssertFailover(await Drill("kill-daemon"), "daemon-killed");

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_cluster_of_two_with_an_arbiter_survives_the_loss_of_either_node()
    {
        // Each drill cuts the node that hosts the CRM, so the second cut hits the other one.
        AssertFailover(await Drill("power-off-twice", "--nodes", "2", "--arbiter", "--vms", "4"), "power-cut");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task With_two_of_three_nodes_cut_nothing_is_started_and_the_survivor_says_why()
    {
        var report = await Drill("no-quorum");

        var told = Assert.Single(report["timeline"]!.AsArray(), m => (string)m!["event"]! == "no-quorum");
        Assert.StartsWith("no quorum: 1 of 3 votes are here and 2 are needed", (string)told!["text"]!, StringComparison.Ordinal);
        Assert.DoesNotContain(report["timeline"]!.AsArray(), m => (string)m!["event"]! is "resource-placed" or "fence-started");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_node_can_be_cut_again_after_it_came_back() => AssertFailover(await Drill("power-off-twice"), "power-cut");

    [Fact]
    [Requires("qemu-system-x86_64")]
    public async Task Every_VM_moves_live_between_real_QEMU_nodes_without_a_restart_or_a_second_writer()
    {
        var report = await Drill("migrate", "--hypervisor", "qemu", "--vms", "3");

        Assert.All(report["vms"]!.AsArray(), vm => Assert.NotEqual((string)vm!["from"]!, (string)vm["to"]!));
        Assert.Equal(3, report["timeline"]!.AsArray().Count(m => (string)m!["event"]! == "resource-handed-over"));
    }

    [Fact]
    [Requires("qemu-system-x86_64")]
    [Trait("Tier", "Long")]
    public async Task A_migration_outlives_the_power_cut_of_the_CRMs_node()
    {
        var report = await Drill("migrate-cut", "--hypervisor", "qemu", "--vms", "3", "--migration-bandwidth", "65536");

        Assert.Contains(report["timeline"]!.AsArray(), m => (string)m!["event"]! == "fence-confirmed");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task The_CRMs_node_can_lose_power_while_it_recovers_the_guests_of_another_node() =>
        Assert.All((await Drill("recovery-cut", "--nodes", "5"))["vms"]!.AsArray(), vm => Assert.NotNull((string?)vm!["to"]));

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_node_that_returns_while_it_is_fenced_runs_nothing_twice() =>
        Assert.All((await Drill("return-fenced"))["vms"]!.AsArray(), vm => Assert.NotNull((string?)vm!["to"]));

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Random_commands_and_failures_lose_no_acknowledged_command_and_no_VM()
    {
        var result = await Akkaha.Run(_scratch.Folder, "lab", "soak", "commands", "--minutes", "0.5", "--nodes", "5", "--seed", "1", "--json");

        Assert.True(result.ExitCode == 0, $"{result.Output}\n{result.Error}");
        var report = JsonNode.Parse(result.Output)!;
        Assert.Equal(("PASS", 0), ((string)report["result"]!, (int)report["conflicts"]!));
    }

    [Fact]
    [Requires("qemu-system-x86_64")]
    [Trait("Tier", "Long")]
    public async Task Consecutive_migrations_leave_the_VM_running_even_if_either_node_loses_power_midway()
    {
        var result = await Akkaha.Run(_scratch.Folder, "lab", "soak", "migrate", "--rounds", "5", "--hypervisor", "qemu", "--vms", "1", "--migration-bandwidth", "262144", "--json");

        Assert.True(result.ExitCode == 0, $"{result.Output}\n{result.Error}");
        var report = JsonNode.Parse(result.Output)!;
        Assert.Equal(("PASS", 0), ((string)report["result"]!, (int)report["conflicts"]!));
        Assert.Equal(["cut-none", "cut-source", "cut-none", "cut-destination", "cut-none"], report["timeline"]!.AsArray().Select(m => (string)m!["event"]!));
    }

    [Fact]
    [Requires("qemu-system-x86_64")]
    [Trait("Tier", "Long")]
    public async Task A_node_is_evacuated_for_maintenance_while_its_VMs_keep_running()
    {
        var report = await Drill("maintenance", "--hypervisor", "qemu", "--vms", "3");

        Assert.NotEmpty(report["vms"]!.AsArray());
        Assert.DoesNotContain(report["timeline"]!.AsArray(), m => (string)m!["event"]! is "fence-started" or "resource-placed");
    }

    [Fact]
    [Trait("Tier", "System")]
    public Task Without_a_fence_device_the_watchdog_proves_a_node_with_a_hung_daemon_dead() =>
        AssertProvenByWatchdog("freeze-daemon", "daemon-frozen");

    [Fact]
    [Trait("Tier", "Long")]
    public Task Without_a_fence_device_the_watchdog_proves_a_node_without_power_dead() =>
        AssertProvenByWatchdog("power-off", "power-cut");

    private async Task AssertProvenByWatchdog(string drill, string fault)
    {
        var settings = Path.Combine(_scratch.Folder, "short.conf");
        await File.WriteAllTextAsync(settings, "akkaha.timing { silent-grace = 0s, rejoin-grace = 10s }");

        var report = await Drill(drill, "--power", "none", "--watchdog", "--settings", settings);

        var timeline = report["timeline"]!.AsArray();
        Assert.Equal(fault, (string)timeline[0]!["event"]!);
        var proof = Assert.Single(timeline, m => (string)m!["event"]! == "fence-confirmed");
        Assert.EndsWith("is proven off by the self-fence bound", (string)proof!["text"]!, StringComparison.Ordinal);
        Assert.DoesNotContain(timeline, m => (string)m!["event"]! == "fence-started");
        // The proof needs the last lease to expire and the watchdog to fire: 13.9 s after a renewal that was at most 2
        // s ago.
        Assert.True((double)proof["at"]! >= 11.5);
        Assert.True((double)report["failoverSeconds"]! >= (double)proof["at"]!);
    }

    private async Task<JsonNode> Drill(params string[] arguments)
    {
        var result = await Akkaha.Run(_scratch.Folder, ["lab", "drill", .. arguments, "--limit-seconds", "150", "--json"]);

        Assert.True(result.ExitCode == 0, $"{result.Output}\n{result.Error}");
        var report = JsonNode.Parse(result.Output)!;
        Assert.Equal("PASS", (string)report["result"]!);
        Assert.Equal(0, (int)report["conflicts"]!);
        Assert.Equal(2, Directory.GetFiles(_scratch.Folder, "drill-*").Length);
        return report;
    }

    private static void AssertFailover(JsonNode report, string fault)
    {
        var timeline = report["timeline"]!.AsArray().Select(m => (At: (double)m!["at"]!, Event: (string)m["event"]!, Subject: (string)m["subject"]!)).ToList();
        Assert.Equal(fault, timeline[0].Event);
        var victim = timeline[0].Subject;
        Assert.True((double)report["failoverSeconds"]! > 0);
        // A node whose fence devices read off is downed before the heartbeat timeout.
        var order = new[] { "node-downed", "crm-active", "node-lost", "fence-started", "fence-confirmed", "resource-placed", "resource-started" };
        var offsets = order.Select(name => timeline.First(m => m.Event == name && (m.Subject == victim || !name.StartsWith("node", StringComparison.Ordinal))).At).ToList();
        Assert.Equal(offsets.Order(), offsets);
        foreach (var vm in report["vms"]!.AsArray())
        {
            Assert.Equal(victim, (string)vm!["from"]!);
            Assert.NotEqual(victim, (string)vm["to"]!);
        }
    }
}
