using System.Diagnostics;
using System.Text.Json.Nodes;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.TestSupport;

namespace AkkaHa.Cli.Tests;

[Collection(LabCollection.Name)]
[Trait("Tier", "Long")]
public sealed class CertificateExpiryTests : IDisposable
{
    private static readonly string[] _nodes = ["pve1", "pve2", "pve3"];

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task Expiry_of_node_certificates_is_announced_in_advance_and_stops_no_guest_if_it_is_missed()
    {
        await using var lab = await RunningLab.Up(_scratch.Folder, "--hypervisor", "embedded", "--power", "controller", "--vms", "1", "--tls");
        // With the authority's key, the nodes would renew their certificates.
        var offline = Directory.CreateDirectory(Path.Combine(lab.Folder, "offline")).FullName;
        File.Copy(Path.Combine(lab.Folder, "tls", "ca.pem"), Path.Combine(offline, "ca.pem"));
        File.Move(Path.Combine(lab.Folder, "tls", "ca-key.pem"), Path.Combine(offline, "ca-key.pem"));
        var now = TimeProvider.System.GetUtcNow();
        await Replace(lab, "pve1", now.AddDays(20));
        await lab.Until("pve2", s => s.ToJsonString().Contains("in less than 30 days", StringComparison.Ordinal), "the warning of pve1");
        Assert.Contains("in less than 30 days", (await Ask(lab, "doctor")).Output, StringComparison.Ordinal);
        Assert.Contains("certificate-ends", (await Ask(lab, "events")).Output, StringComparison.Ordinal);

        foreach (var node in _nodes)
            await Replace(lab, node, now.AddDays(-1));
        var host = (string)(await lab.Status("pve1"))["resources"]![0]!["node"]!;
        var other = _nodes.Last(node => node != host);
        // A restarted node must open all its connections again.
        await Power(lab, other, "off");
        await lab.Until(host, s => Condition(s, other) == "offline", $"the loss of {other}");
        await Power(lab, other, "on");

        await lab.Until(host, s => Condition(s, other) == "online", $"the return of {other}");
        Assert.Equal(1u, CanaryDisk.Read(Assert.Single(lab.Disks())).State!.Boots);
    }

    private static async Task Replace(RunningLab lab, string node, DateTimeOffset end)
    {
        var certificate = await new Openssl(lab.Folder).Issue(node, end.AddYears(-1), end, "offline");
        File.Move(certificate, Path.Combine(lab.Folder, "tls", $"{node}.p12"), overwrite: true);
    }

    private static async Task Power(RunningLab lab, string node, string action)
    {
        using var power = Process.Start(Path.Combine(lab.Folder, "machines", node, "power.sh"), [action]);
        await power.WaitForExitAsync();
    }

    private static string Condition(JsonNode status, string node) =>
        (string)status["nodes"]!.AsArray().Single(n => (string)n!["name"]! == node)!["condition"]!;

    private Task<Akkaha.Result> Ask(RunningLab lab, string command) => Akkaha.Run(_scratch.Folder, command, "--config", lab.Config("pve1"));
}
