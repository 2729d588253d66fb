using AkkaHa.Cli.Import;
using AkkaHa.Core.Model;

namespace AkkaHa.Cli.Tests.Import;

public sealed class ProxmoxHaTests
{
    private static readonly ProxmoxHa _eight = Ha(
        resources: """
        vm: 100
        	group web
        	state ignored
        	max_restart 3

        vm: 101
        	state started
        """,
        groups: """
        group: web
        	nodes pve1:2,pve2:1,pve3
        	nofailback 1
        	restricted 1
        """);

    private static readonly ProxmoxHa _nine = Ha(rules: """
        node-affinity: prefer-one
        	resources vm:102,vm:104
        	nodes pve1:1,pve2

        resource-affinity: apart
        	resources vm:100,vm:101
        	affinity negative

        resource-affinity: off
        	resources vm:100,vm:103
        	affinity positive
        	disable
        """);

    [Fact]
    public void A_guest_is_refused_while_Proxmox_HA_manages_it()
    {
        Assert.Contains("ha-manager set vm:101 --state ignored", _eight.Obstacle(ResourceId.Vm(101)), StringComparison.Ordinal);
        Assert.Null(_eight.Obstacle(ResourceId.Vm(100)));
        Assert.Null(_eight.Obstacle(ResourceId.Vm(102)));
    }

    [Fact]
    public void In_a_group_of_Proxmox_8_the_highest_priority_becomes_the_lowest()
    {
        var settings = _eight.Of(ResourceId.Vm(100));
        Assert.Equal("pve1=0 pve2=1 pve3=2 restricted", settings.Group!.Describe());
        Assert.Equal((3, 1), (settings.MaxRestart, settings.MaxRelocate));
    }

    [Fact]
    public void Enabled_Proxmox_9_rules_become_groups_and_affinity_rules()
    {
        var settings = _nine.Of(ResourceId.Vm(102));
        Assert.Equal(("prefer-one", "pve1=0 pve2=1 failback"), (settings.Group!.Name.Value, settings.Group.Describe()));
        Assert.Equal("strict apart vm:100 vm:101", Assert.Single(_nine.Of(ResourceId.Vm(100)).Rules).Describe());
    }

    [Fact]
    public void A_guest_without_HA_settings_gets_none() => Assert.Equal(HaSettings.None with { }, _nine.Of(ResourceId.Vm(200)));

    [Fact]
    public void Nodes_to_avoid_and_an_exemption_from_balancing_are_imported()
    {
        var settings = Ha(
            resources: "vm: 100\n\tauto-rebalance 0\n",
            rules: "node-affinity: rule\n\tresources vm:100\n\tnodes pve2\n\taffinity negative\n")
                .Of(ResourceId.Vm(100));

        Assert.True(settings is { IsExemptFromBalancing: true, Group: { Avoids: true, Nodes.Count: 1 } });
    }

    [Theory]
    [InlineData("resources.cfg", "vm: 100\n\tpinned 1", "setting 'pinned 1'")]
    [InlineData("resources.cfg", "vm: 100\n\tstate paused", "setting 'state paused'")]
    [InlineData("resources.cfg", "ipaddr: 10.0.0.1", "entry 'ipaddr: 10.0.0.1'")]
    [InlineData("groups.cfg", "group: web\n\tnodes pve1\n\tinvert", "setting 'invert 1'")]
    [InlineData("rules.cfg", "resource-affinity: apart\n\tstrict 0", "setting 'strict 0'")]
    [InlineData("rules.cfg", "node-affinity: near\n\taffinity weak", "setting 'affinity weak'")]
    [InlineData("rules.cfg", "start-order: first", "entry 'start-order: first'")]
    public void Unrecognized_input_is_refused(string file, string text, string named)
    {
        var directory = Directory.CreateTempSubdirectory("akkaha-ha");
        File.WriteAllText(Path.Combine(directory.FullName, file), text);

        var refusal = Record.Exception(() => ProxmoxHa.Read(directory.FullName));

        directory.Delete(recursive: true);
        Assert.Contains($"ha/{file} has the unknown {named}", refusal?.Message, StringComparison.Ordinal);
    }

    private static ProxmoxHa Ha(string resources = "", string groups = "", string rules = "") =>
        new(new(resources, groups, rules));
}
