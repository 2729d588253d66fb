using System.Text.Json.Nodes;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Cli.Tests;

[Collection(LabCollection.Name)]
[Trait("Tier", "Long")]
public sealed class RejoinTests : IDisposable
{
    private const int SigStop = 19;
    private const int SigCont = 18;
    private static readonly string[] _nodes = ["pve1", "pve2", "pve3"];

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task A_daemon_frozen_past_its_lease_keeps_its_guests_and_rejoins_as_a_new_incarnation()
    {
        // Nothing can prove the node dead meanwhile, so the outcome depends on the node alone.
        var settings = Path.Combine(_scratch.Folder, "patient.conf");
        await File.WriteAllTextAsync(settings, "akkaha.timing.silent-grace = 10m");
        await using var lab = await RunningLab.Up(
            _scratch.Folder, "--hypervisor", "embedded", "--power", "none", "--vms", "3", "--settings", settings);
        await OneGuestEach(lab);
        var victim = (string)(await lab.Status("pve1"))["crmNode"]!;
        var witness = _nodes.First(n => n != victim);
        var daemon = WatchedProcess.Open(lab.DaemonPid(victim))!;

        Assert.True(daemon.Signal(SigStop));
        var without = await lab.Until(witness, s => Member(s, victim) is false && (string?)s["crmNode"] is { } crm && crm != victim, $"a CRM without {victim}");
        await LeaseIsOver(lab, victim);
        Assert.Contains(victim, Owners(without));
        Assert.True(daemon.Signal(SigCont));

        foreach (var node in _nodes)
        {
            await lab.Until(
                node,
                s => (bool)s["quorate"]! && _nodes.All(n => Member(s, n) && Condition(s, n) == "online") && s["resources"]!.AsArray().All(r => (string)r!["actual"]! == "started"),
                "three online nodes and every guest started");
        }

        Assert.False(daemon.HasExited);
        var log = lab.DaemonLog(victim);
        Assert.DoesNotContain("was killed", log, StringComparison.Ordinal);
        Assert.Equal(
            2,
            log.AsSpan().Count($"{victim} is joining the cluster")
            + log.AsSpan().Count($"{victim} is forming a cluster"));
        Assert.Contains("quarantined its actor system", log, StringComparison.Ordinal);
        Assert.All(lab.Disks(), disk => Assert.Equal(0u, CanaryDisk.Read(disk).State!.Conflicts));
    }

    /// <summary>On a busy host the guests are placed before the last node is there.</summary>
    private async Task OneGuestEach(RunningLab lab)
    {
        foreach (var (guest, node) in (await lab.Status("pve1"))["resources"]!.AsArray().Zip(_nodes))
        {
            if ((string?)guest!["node"] != node)
                Assert.Equal(0, (await Akkaha.Run(_scratch.Folder, "relocate", (string)guest["id"]!, node, "--wait", "--config", lab.Config("pve1"))).ExitCode);
        }

        await lab.Until("pve1", s => Owners(s).SequenceEqual(_nodes) && s["resources"]!.AsArray().All(r => (string)r!["actual"]! == "started"), "one guest on each node");
    }

    /// <summary>The lease keeps expiring while its holder is frozen.</summary>
    private static async Task LeaseIsOver(RunningLab lab, string node)
    {
        var end = new LeaseFile(lab.RunFolder(node)).Read(new BootId(lab.BootId(node))).Until;
        Assert.NotEqual(TimeSpan.Zero, end);
        using var over = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (HostClock.BootTime() < end)
            await over.WaitForNextTickAsync();
    }

    private static List<string?> Owners(JsonNode status) => [.. status["resources"]!.AsArray().Select(r => (string?)r!["node"])];

    private static bool Member(JsonNode status, string node) => (bool)Node(status, node)["member"]!;

    private static string Condition(JsonNode status, string node) => (string)Node(status, node)["condition"]!;

    private static JsonNode Node(JsonNode status, string node) => status["nodes"]!.AsArray().Single(n => (string)n!["name"]! == node)!;
}
