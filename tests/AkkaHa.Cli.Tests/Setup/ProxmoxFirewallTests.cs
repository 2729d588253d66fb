using System.Globalization;
using System.Net;
using System.Text.Json;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Cli.Tests.Setup;

/// <summary>The test plays pvesh, which puts a new rule first.</summary>
public sealed class ProxmoxFirewallTests : IToolRunner
{
    private readonly List<Dictionary<string, string>> _rules = [new() { ["dport"] = "80,443", ["source"] = "any" }];

    private ProxmoxFirewall Firewall => new(new(), this);

    private string Rules =>
        string.Join("; ", _rules.Select(r => $"{r.GetValueOrDefault("proto")} {r["dport"]} {r["source"]}".Trim()));

    [Fact]
    public async Task The_rules_follow_the_nodes_and_leave_other_rules_alone()
    {
        Assert.True((await Firewall.CheckAsync(Nodes(2))).IsOpen);

        Assert.Null(await Firewall.OpenAsync(Nodes(2)));
        Assert.Null(await Firewall.OpenAsync(Nodes(2)));
        Assert.Equal("udp 4400 10.0.0.1,10.0.0.2; tcp 4400 10.0.0.1,10.0.0.2; 80,443 any", Rules);
        Assert.False((await Firewall.CheckAsync(Nodes(2))).IsOpen);
        Assert.True((await Firewall.CheckAsync(Nodes(3))).IsOpen);

        await Firewall.OpenAsync([Nodes(1)[0] with { SecondAddress = IPAddress.Parse("fd00::1") }]);
        Assert.Equal("udp 4400 fd00::1; tcp 4400 fd00::1; udp 4400 10.0.0.1; tcp 4400 10.0.0.1; 80,443 any", Rules);

        await Firewall.OpenAsync([]);
        Assert.Equal("80,443 any", Rules);
    }

    Task<ToolResult> IToolRunner.RunAsync(ToolCommand command, CancellationToken cancellationToken)
    {
        var words = command.Arguments;
        if (words[0] == "create")
            _rules.Insert(0, words.Skip(2).Chunk(2).ToDictionary(pair => pair[0][2..], pair => pair[1]));
        if (words[0] == "delete")
            _rules.RemoveAt(int.Parse(Path.GetFileName(words[1]), CultureInfo.InvariantCulture));
        var output = JsonSerializer.Serialize(_rules);
        return Task.FromResult(new ToolResult(new(0, null), false, output, "", TimeSpan.Zero));
    }

    private static List<SetupPeer> Nodes(int count) =>
        [.. "123"[..count].Select(n => new SetupPeer(new($"pve{n}"), $"10.0.0.{n}", 4400, null, false))];
}
