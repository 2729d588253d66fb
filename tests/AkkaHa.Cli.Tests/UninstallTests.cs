namespace AkkaHa.Cli.Tests;

[Collection(LabCollection.Name)]
[Trait("Tier", "System")]
public sealed class UninstallTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task All_watchdogs_are_disarmed_and_all_disks_released_while_a_guest_keeps_running()
    {
        var settings = _scratch.File("patient.conf", "akkaha { lease.node-ttl = 30s, watchdog.timeout = 20s }");
        await using var lab = await RunningLab.Up(
            _scratch.Folder, "--hypervisor", "embedded", "--power", "none", "--watchdog", "--vms", "1", "--settings", settings);
        string[] nodes = ["pve1", "pve2", "pve3"];
        Task<Akkaha.Result> Run(params string[] words) => Akkaha.Run(_scratch.Folder, [.. words, "--config", lab.Config("pve1")]);
        var disk = Path.Combine(lab.Folder, "shared", "web.raw");
        Devices.Drills.Canary.CanaryDisk.Create(disk);
        var owner = (string?)(await lab.Status("pve1"))["resources"]![0]!["node"];
        var host = nodes.Last(node => node != owner);
        var added = await Run("add", "vm:500", "--disk", $"lab:{disk}", "--memory-mib", "16", "--on", host, "--wait");
        Assert.True(added.ExitCode == 0, added.Output + added.Error);
        var guest = lab.GuestPid(host);

        Assert.Contains("has owner records", await SetUp(lab, "early"), StringComparison.Ordinal);
        Assert.Equal(2, (await Run("cluster", "uninstall")).ExitCode);
        var result = await Run("cluster", "uninstall", "--yes");

        Assert.True(result.ExitCode == 0, result.Output + result.Error);
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (!nodes.All(node => lab.DaemonLog(node).Contains("was uninstalled", StringComparison.Ordinal)))
            await Task.Delay(200, patience.Token);
        Assert.All(nodes, node => Assert.Equal("disarmed", File.ReadAllText(Path.Combine(lab.Folder, "machines", node, "watchdog"))));
        Assert.Equal(guest, lab.GuestPid(host));
        Assert.DoesNotContain("owner records", await SetUp(lab, "late"), StringComparison.Ordinal);
    }

    /// <summary>Sets up another cluster on the lab's storage, and returns what that prints.</summary>
    private async Task<string> SetUp(RunningLab lab, string folder)
    {
        var result = await Akkaha.Run(
            _scratch.Folder, "setup", "--folder", Path.Combine(_scratch.Folder, folder), "--name", "new1",
            "--nodes", "new1=127.98.7.1", "--hypervisor", "qemu",
            "--storage", $"vm={Path.Combine(lab.Folder, "shared")}");
        Assert.True(result.ExitCode == 0, result.Output + result.Error);
        return result.Output;
    }
}
