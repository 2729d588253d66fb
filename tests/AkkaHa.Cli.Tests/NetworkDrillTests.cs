using System.Text.Json.Nodes;

namespace AkkaHa.Cli.Tests;

/// <summary>A lab of five nodes in network namespaces, with its disks on a network of their own and without image locks.</summary>
[Collection(LabCollection.Name)]
[Requires("qemu-system-x86_64", "ipmi_sim", "ipmitool")]
[Trait("Tier", "System")]
public sealed class NetworkDrillTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [NamespacesFact]
    [Trait("Tier", "Long")]
    public async Task Two_of_five_nodes_that_are_partitioned_but_reach_their_disks_are_fenced_before_their_VMs_fail_over()
    {
        var report = await Drill("cluster-cut");

        Assert.Equal(2, Events(report, "fence-confirmed").Distinct().Count());
        Assert.True((double)report["failoverSeconds"]! > 0);
    }

    [NamespacesFact]
    [Trait("Tier", "Long")]
    public async Task A_node_that_receives_but_cannot_send_is_the_only_one_fenced_by_its_BMC()
    {
        var report = await Drill("one-way", power: "ipmi");

        Assert.Single(Events(report, "fence-confirmed").Distinct());
    }

    [NamespacesFact]
    [Trait("Tier", "Long")]
    public async Task A_brief_storage_network_outage_fences_no_node_and_the_VMs_continue() =>
        Assert.Empty(Events(await Drill("storage-cut"), "node-lost"));

    [NamespacesFact]
    [Trait("Tier", "Long")]
    public async Task Thirty_percent_packet_loss_for_a_minute_fences_no_node() => Assert.Empty(Events(await Drill("loss"), "node-lost"));

    [NamespacesFact]
    [Trait("Tier", "Long")]
    public async Task Losing_the_switch_of_the_first_cluster_link_fences_no_node() =>
        Assert.Empty(Events(await Drill("switch-off"), "node-unreachable"));

    [NamespacesFact]
    public async Task A_switch_reboot_freezes_every_node_and_touches_no_guest() =>
        Assert.Equal(5, Events(await Drill("switch-reboot"), "node-frozen").Distinct().Count());

    private static List<string> Events(JsonNode report, string kind) =>
        [.. report["timeline"]!.AsArray().Where(m => (string)m!["event"]! == kind).Select(m => (string)m!["subject"]!)];

    private async Task<JsonNode> Drill(string name, string power = "controller")
    {
        var result = await Akkaha.Run(
            _scratch.Folder, "lab", "drill", name, "--namespaces", "--nodes", "5", "--vms", "5", "--hypervisor", "qemu",
            "--power", power, "--limit-seconds", "150", "--json");

        Assert.True(result.ExitCode == 0, $"{result.Output}\n{result.Error}");
        var report = JsonNode.Parse(result.Output)!;
        Assert.Equal("PASS", (string)report["result"]!);
        Assert.Equal(0, (int)report["conflicts"]!);
        return report;
    }
}
