using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Cli.Tests.Setup;

public sealed class ProxmoxFirewallTests : IDisposable
{
    private readonly ProxmoxHost _host = new(Directory.CreateTempSubdirectory("akkaha-firewall").FullName);

    public void Dispose() => Directory.Delete(_host.Root, recursive: true);

    [Theory]
    [InlineData("disabled", "nothing", false, "is off on pve1")]
    [InlineData("enabled", "*", false, "accepts the other nodes")]
    [InlineData("enabled", "*tcp*", true, "blocks udp 4400 from 127.0.0.2, 127.0.0.3.")]
    [InlineData("enabled", "*127.0.0.2*", true, "blocks tcp 4400 from 127.0.0.3 and udp 4400 from 127.0.0.3.")]
    public async Task The_simulator_is_asked_for_each_peer_and_protocol(
        string status, string accepted, bool isProblem, string text)
    {
        // The output is that of pve-firewall 6.0.
        Script("ssh", $"for last; do :; done; PATH={_host.Root}/usr/bin:$PATH exec sh -c \"$last\"");
        Script("pve-firewall", $"""
            case "$*" in
            status) echo "Status: {status}/running" ;;
            {accepted}) echo "ACTION: ACCEPT" ;;
            *) echo "ACTION: DROP" ;;
            esac
            """);
        var nodes = "123".Select(n => new SetupPeer(new($"pve{n}"), $"127.0.0.{n}", 4400, null, false)).ToList();
        var view = new ProxmoxView(
            "pve1", true, new Dictionary<string, string> { ["pve1"] = "127.0.0.1" },
            new Dictionary<ResourceId, ProxmoxConfig>(), ProxmoxFile.Storages([]), [], []);

        var finding = await new ProxmoxFirewall(_host, view, new ToolRunner(TimeProvider.System))
            .Check(nodes[0], nodes);

        Assert.Contains(text, finding.Text, StringComparison.Ordinal);
        Assert.Equal((isProblem, false), (finding.IsProblem, finding.IsOpen));
    }

    private void Script(string name, string text)
    {
        var path = Path.Combine(Directory.CreateDirectory(_host.Root + "/usr/bin").FullName, name);
        File.WriteAllText(path, $"#!/bin/sh\n{text}\n");
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }
}
