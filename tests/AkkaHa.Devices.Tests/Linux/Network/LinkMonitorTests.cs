using System.Globalization;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Lab.Machines;

namespace AkkaHa.Devices.Tests.Linux.Network;

public sealed class LinkMonitorTests : IAsyncLifetime, IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly LabNetwork _network = new(string.Create(CultureInfo.InvariantCulture, $"al{Environment.ProcessId % 1_000_000}"), "10.126", 2, Real.Tools);
    private readonly List<ChildProcess> _nodes = [];
    private bool _isIPv6;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var node in _nodes)
        {
            node.KillTree();
            await node.Process.Exited;
            node.Dispose();
        }

        await _network.RemoveAsync();
    }

    public void Dispose() => _folder.Dispose();

    [NamespacesFact]
    public async Task A_connection_moves_to_the_second_link_when_the_first_is_cut_and_returns_after_the_repair()
    {
        await StartAsync();

        await _network.ApplyAsync([new LinkFault(LabLink.Cluster, [1, 2], [1, 2])]);
        await ReadsAsync(1, "Traffic to peer now uses the second link.");
        await ReadsAsync(2, "Traffic to peer now uses the second link.");
        await TicksGoOnAsync();

        await _network.ApplyAsync([]);
        await ReadsAsync(1, "Traffic to peer now uses the first link.");
        await ReadsAsync(2, "Traffic to peer now uses the first link.");
        await TicksGoOnAsync();
        Assert.DoesNotContain("the connection ended", Log(1) + Log(2), StringComparison.Ordinal);
        Assert.Equal("", await RoutesAsync(1));
    }

    [NamespacesFact]
    public async Task A_connection_survives_a_pulled_cable_or_a_one_way_loss_on_the_first_link()
    {
        await StartAsync();

        await _network.SetCarrierAsync(LabLink.Cluster, 1, up: false);
        await ReadsAsync(2, "The first link to peer is down; the second is up.");
        await TicksGoOnAsync();
        await _network.SetCarrierAsync(LabLink.Cluster, 1, up: true);
        await ReadsAsync(2, "Both links to peer are up.");
        await ReadsAsync(1, "Traffic to peer now uses the first link.");

        await _network.ApplyAsync([new LinkFault(LabLink.Cluster, [1], [2])]);
        await Real.EventuallyAsync(
            () => Log(1).Split("now uses the second link").Length,
            times => times == 3,
            "the second way over the second link");
        await TicksGoOnAsync();
        Assert.DoesNotContain("the connection ended", Log(1) + Log(2), StringComparison.Ordinal);
    }

    [NamespacesFact]
    public async Task An_IPv6_connection_survives_the_loss_of_the_cable_or_interface_of_the_first_link()
    {
        _isIPv6 = true;
        await StartAsync();

        await _network.SetCarrierAsync(LabLink.Cluster, 1, up: false);
        await ReadsAsync(2, "Traffic to peer now uses the second link.");
        await TicksGoOnAsync();
        await _network.SetCarrierAsync(LabLink.Cluster, 1, up: true);
        await ReadsAsync(1, "Traffic to peer now uses the first link.");
        await ReadsAsync(2, "Traffic to peer now uses the first link.");
        await TicksGoOnAsync();

        // Unlike an IPv4 address, an IPv6 address goes with its interface.
        await IpAsync(1, "link", "set", "eth0", "down");
        await Real.EventuallyAsync(() => RoutesAsync(2), routes => routes.Length > 0, "the route over the second link");
        await TicksGoOnAsync();
        await IpAsync(1, "link", "set", "eth0", "up");
        await IpAsync(1, "addr", "add", $"{Address(LabLink.Cluster, 1)}/64", "dev", "eth0");
        foreach (var node in new[] { 1, 2 })
            await Real.EventuallyAsync(() => RoutesAsync(node), routes => routes.Length == 0, "the first link");
        await TicksGoOnAsync();
        Assert.DoesNotContain("the connection ended", Log(1) + Log(2), StringComparison.Ordinal);
    }

    [NamespacesFact]
    public async Task A_link_is_avoided_while_a_switch_port_drops_frames_of_the_hosts_MTU()
    {
        Task SetPort(int node, string mtu) => Real.RunAsync(
            "ip", "-n", $"al{Environment.ProcessId % 1_000_000}sw", "link", "set", $"p1x{node}", "mtu", mtu);
        await StartAsync();

        await SetPort(1, "9000");
        await IpAsync(1, "link", "set", "eth0", "mtu", "9000");
        await IpAsync(2, "link", "set", "eth0", "mtu", "8000");

        await ReadsAsync(1, "The first link to peer loses frames of its MTU, 8000 bytes.");
        await ReadsAsync(2, "The first link to peer loses frames of its MTU, 8000 bytes.");
        await TicksGoOnAsync();
        await SetPort(2, "9000");
        await Real.EventuallyAsync(() => RoutesAsync(1), routes => routes.Length == 0, "the return to the first link");
    }

    [NamespacesFact]
    public async Task Only_the_cluster_port_moves_to_the_second_link_even_with_a_strict_reverse_path_filter()
    {
        await StartAsync();
        foreach (var node in new[] { 1, 2 })
            await InAsync(node, "sh", "-c", "echo 1 > /proc/sys/net/ipv4/conf/all/rp_filter");

        await _network.ApplyAsync([new LinkFault(LabLink.Cluster, [1, 2], [1, 2])]);
        await ReadsAsync(1, "Traffic to peer now uses the second link.");
        await TicksGoOnAsync();

        Task<string> RouteOf(string protocol, string port) =>
            IpAsync(1, "route", "get", Address(LabLink.Cluster, 2), "ipproto", protocol,
                "sport", "50000", "dport", port);
        Assert.Contains("dev eth2", await RouteOf("tcp", "4400"), StringComparison.Ordinal);
        Assert.Contains("dev eth0", await RouteOf("tcp", "6800"), StringComparison.Ordinal);
        Assert.Contains("dev eth0", await RouteOf("udp", "5405"), StringComparison.Ordinal);
    }

    [NamespacesFact]
    [Trait("Tier", "Long")]
    public async Task A_link_that_loses_frames_is_avoided_until_it_is_repaired()
    {
        await StartAsync();

        await _network.ApplyAsync([new LinkFault(LabLink.Cluster, [1], [2], LossPercent: 40)]);
        await ReadsAsync(1, "The first link to peer is slow or loses frames.");
        await ReadsAsync(2, "Traffic to peer now uses the second link.");

        // That takes several times as long as a sound first link needs to get the traffic back.
        for (var i = 0; i < 5; i++)
            await TicksGoOnAsync();
        Assert.DoesNotContain("now uses the first link", Log(1), StringComparison.Ordinal);
        Assert.DoesNotContain("no link is sound", Log(1), StringComparison.Ordinal);

        await _network.ApplyAsync([]);
        await ReadsAsync(1, "Traffic to peer now uses the first link.");
    }

    [NamespacesFact]
    [Trait("Tier", "Long")]
    public async Task A_link_that_loses_some_of_its_large_frames_is_degraded_and_better_than_none()
    {
        await StartAsync();

        await InAsync(
            2,
            "nft",
            "table ip errors { chain input { type filter hook input priority 0; "
            + "iifname eth0 meta length > 1000 numgen random mod 2 == 0 drop; }; }");
        await ReadsAsync(1, "Traffic to peer now uses the second link.");
        await _network.SetCarrierAsync(LabLink.Second, 2, up: false);

        await ReadsAsync(1, "no link is sound");
        await ReadsAsync(1, "Traffic to peer now uses the first link.");
    }

    [NamespacesFact]
    public async Task A_route_that_the_last_release_has_left_in_the_main_table_is_removed()
    {
        await _network.CreateAsync();
        await _network.PlugAsync(1);
        await IpAsync(1, "route", "add", Address(LabLink.Cluster, 2),
            "via", Address(LabLink.Second, 2), "proto", "176");

        Start(1, 2);
        await ReadsAsync(1, "started");

        Assert.Equal("", await RoutesAsync(1));
    }

    [NamespacesFact]
    public async Task Routes_of_a_dead_daemon_are_removed_at_startup_and_own_routes_at_exit()
    {
        await StartAsync();
        await _network.ApplyAsync([new LinkFault(LabLink.Cluster, [1, 2], [1, 2])]);
        await ReadsAsync(1, "Traffic to peer now uses the second link.");
        Assert.NotEqual("", await RoutesAsync(1));
        _nodes[0].KillTree();
        await _nodes[0].Process.Exited;
        Assert.NotEqual("", await RoutesAsync(1));

        await _network.ApplyAsync([]);
        File.Delete(_folder["1"]);
        Start(1, 2);
        await ReadsAsync(1, "started");
        // If a busy peer answers late, this daemon's own route may appear briefly. A route of the dead daemon would
        // stay.
        await Real.EventuallyAsync(() => RoutesAsync(1), routes => routes.Length == 0, "a table without the dead daemon's route");

        await _network.ApplyAsync([new LinkFault(LabLink.Cluster, [1, 2], [1, 2])]);
        await ReadsAsync(1, "Traffic to peer now uses the second link.");
        _nodes[2].Process.Signal(15);
        await _nodes[2].Process.Exited;
        Assert.Equal("", await RoutesAsync(1));
    }

    [NamespacesFact]
    public async Task A_manually_removed_route_or_rule_for_the_second_link_is_restored()
    {
        await StartAsync();
        await _network.ApplyAsync([new LinkFault(LabLink.Cluster, [1, 2], [1, 2])]);
        await ReadsAsync(1, "Traffic to peer now uses the second link.");
        await TicksGoOnAsync();
        Assert.DoesNotContain("is gone", Log(1), StringComparison.Ordinal);

        await IpAsync(1, "route", "flush", "table", "all", "proto", "176");
        await IpAsync(2, "rule", "delete", "priority", "176");

        foreach (var node in new[] { 1, 2 })
        {
            await ReadsAsync(node, "The route to peer over the second link is gone.");
            await Real.EventuallyAsync(
                () => RoutesAsync(node), routes => routes.Split('\n').Length == 3, "all entries");
        }

        await TicksGoOnAsync();
    }

    [NamespacesFact]
    public async Task A_daemon_with_the_file_of_another_node_does_not_take_its_address()
    {
        await _network.CreateAsync();
        await _network.PlugAsync(1);

        Start(2, 1, host: 1);
        await ReadsAsync(2, "started");

        Assert.DoesNotContain($"{_network.Address(LabLink.Cluster, 2)}/", await IpAsync(1, "addr", "show"), StringComparison.Ordinal);
    }

    [NamespacesFact]
    public async Task The_address_of_another_node_that_an_earlier_daemon_has_pinned_is_given_back()
    {
        await _network.CreateAsync();
        await _network.PlugAsync(1);
        await _network.PlugAsync(2);
        await IpAsync(1, "addr", "add", $"{_network.Address(LabLink.Cluster, 2)}/32", "dev", "lo", "scope", "host");

        Start(1, 2);
        Start(2, 1);

        await TicksGoOnAsync();
        Assert.DoesNotContain($"{_network.Address(LabLink.Cluster, 2)}/", await IpAsync(1, "addr", "show"), StringComparison.Ordinal);
    }

    private async Task StartAsync()
    {
        await _network.CreateAsync();
        await _network.PlugAsync(1);
        await _network.PlugAsync(2);
        foreach (var node in _isIPv6 ? [1, 2] : Array.Empty<int>())
        {
            await IpAsync(node, "-4", "addr", "flush", "scope", "global");
            await IpAsync(node, "addr", "add", $"{Address(LabLink.Cluster, node)}/64", "dev", "eth0", "nodad");
            await IpAsync(node, "addr", "add", $"{Address(LabLink.Second, node)}/64", "dev", "eth2", "nodad");
        }

        Start(1, 2);
        Start(2, 1);
        await TicksGoOnAsync();
    }

    private void Start(int self, int peer, int? host = null)
    {
        string[] command =
        [
            .. _network.CommandPrefix(host ?? self), .. Program.Command("link-monitor"),
            Address(LabLink.Cluster, self), Address(LabLink.Second, self),
            Address(LabLink.Cluster, peer), Address(LabLink.Second, peer),
        ];
        var log = ChildStream.AppendTo(_folder[self.ToString(CultureInfo.InvariantCulture)]);
        _nodes.Add(ChildProcess.Start(new ChildOptions(command[0], command[1..]) { Output = log, Error = log }));
    }

    private string Address(LabLink link, int node) =>
        _isIPv6 ? $"fd00:126:{(int)link}::{node}" : _network.Address(link, node);

    private string Log(int node)
    {
        var file = _folder[node.ToString(CultureInfo.InvariantCulture)];
        return File.Exists(file) ? File.ReadAllText(file) : "";
    }

    private Task ReadsAsync(int node, string text) =>
        Real.EventuallyAsync(() => Log(node), log => log.Contains(text, StringComparison.Ordinal), $"'{text}' of node {node}");

    private async Task TicksGoOnAsync()
    {
        foreach (var node in new[] { 1, 2 })
        {
            var before = Log(node).Split("tick").Length;
            await Real.EventuallyAsync(() => Log(node).Split("tick").Length, ticks => ticks > before + 10, $"what the peer of node {node} sends");
        }
    }

    /// <summary>The daemon's routes and rules, one in each line.</summary>
    private Task<string> RoutesAsync(int node) => InAsync(
        node, "sh", "-ec", "ip $0 route show table all proto 176; ip $0 rule show priority 176", _isIPv6 ? "-6" : "-4");

    private Task<string> IpAsync(int node, params string[] arguments) => InAsync(node, ["ip", .. arguments]);

    private async Task<string> InAsync(int node, params string[] command) =>
        (await Real.RunAsync(_network.CommandPrefix(node)[0], [.. _network.CommandPrefix(node).Skip(1), .. command]))
            .Output.Trim();
}
