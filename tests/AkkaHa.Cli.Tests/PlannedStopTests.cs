using System.Diagnostics;
using System.Text.Json.Nodes;
using AkkaHa.TestSupport;

namespace AkkaHa.Cli.Tests;

[Collection(LabCollection.Name)]
[Trait("Tier", "Long")]
public sealed class PlannedStopTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task A_stopped_daemon_releases_the_watchdog_with_or_without_guests_and_the_next_one_arms_it()
    {
        // Leases that outlast a restart on a busy machine.
        var settings = _scratch.File("patient.conf", "akkaha { lease.node-ttl = 60s, timing.rejoin-grace = 60s }");
        await using var lab = await RunningLab.Up(_scratch.Folder, "--hypervisor", "embedded", "--power", "none", "--watchdog", "--vms", "2", "--settings", settings);
        string[] nodes = ["pve1", "pve2", "pve3"];
        var owners = Owners(await lab.Status("pve1"));
        var empty = nodes.Except(owners).First();
        var busy = owners[0];
        var witness = nodes.First(n => n != empty && n != busy);

        Signal("TERM", lab.DaemonPid(empty));
        await lab.Until(witness, s => Fence(s, empty) == "left cleanly", $"the clean leave of {empty}");
        await Until(() => Watchdog(lab, empty) == "disarmed", $"the disarmed watchdog of {empty}");

        var (boot, guest) = (lab.BootId(busy), lab.GuestPid(busy));
        var daemon = lab.DaemonPid(busy);
        Signal("TERM", daemon);
        await Until(() => !Directory.Exists($"/proc/{daemon}"), $"the end of the daemon of {busy}");
        Assert.Equal("disarmed", Watchdog(lab, busy));
        // Remove it as a service manager would. The lease and the guest must still be found.
        Directories.DeleteInUse(lab.RunFolder(busy));
        Signal("USR1", int.Parse(File.ReadAllText(Path.Combine(lab.Folder, "machines", busy, "machine.pid")).Split(' ')[0]));

        await lab.Until(witness, s => (bool)Node(s, busy)["member"]! && Owners(s).SequenceEqual(owners), $"the return of {busy}");
        Assert.Equal((boot, guest), (lab.BootId(busy), lab.GuestPid(busy)));
        Assert.StartsWith(boot, Watchdog(lab, busy), StringComparison.Ordinal);
        Assert.Contains("Its guests keep running, unprotected", lab.DaemonLog(busy), StringComparison.Ordinal);
    }

    private static async Task Until(Func<bool> wanted, string what)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        using var look = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (!wanted())
        {
            Assert.False(patience.IsCancellationRequested, $"waited in vain for {what}");
            await look.WaitForNextTickAsync();
        }
    }

    private static string Watchdog(RunningLab lab, string node) => File.ReadAllText(Path.Combine(lab.Folder, "machines", node, "watchdog"));

    private static List<string> Owners(JsonNode status) => [.. status["resources"]!.AsArray().Select(r => (string?)r!["node"] ?? "")];

    private static string Fence(JsonNode status, string node) => (string)Node(status, node)["fence"]!;

    private static JsonNode Node(JsonNode status, string node) => status["nodes"]!.AsArray().Single(n => (string)n!["name"]! == node)!;

    private static void Signal(string signal, int process) => Process.Start("kill", ["-" + signal, $"{process}"])!.WaitForExit();
}
