using System.Diagnostics;

namespace AkkaHa.Cli.Tests;

[Collection(LabCollection.Name)]
[Requires("root", "sbd", "/dev/loop-control")]
[Trait("Tier", "Long")]
public sealed class SbdTests : IDisposable
{
    private readonly Scratch _scratch = new();
    private string _loop = "";

    public void Dispose()
    {
        if (_loop.Length > 0)
            Tool("losetup", "-d", _loop);
        _scratch.Dispose();
    }

    [Fact]
    public async Task A_poison_pill_of_the_sbd_tool_ends_the_machine_and_its_guests_are_recovered()
    {
        var disk = _scratch.File("sbd.raw", "");
        using (var file = File.OpenWrite(disk))
            file.SetLength(1024 * 1024);
        _loop = Tool("losetup", "-f", "--show", disk);
        Tool("sbd", "-d", _loop, "-1", "5", "-2", "1", "-3", "1", "-4", "10", "create");
        var settings = _scratch.File("sbd.conf", $$"""
            akkaha.fencing {
              devices { poison { type = sbd, disks = ["{{_loop}}"] } }
              nodes { pve1 = [[poison]], pve2 = [[poison]], pve3 = [[poison]] }
            }
            """);
        await using var lab = await RunningLab.Up(_scratch.Folder, "--hypervisor", "embedded", "--power", "none", "--watchdog", "--vms", "3", "--settings", settings);
        using (var patience = new CancellationTokenSource(TimeSpan.FromSeconds(60)))
        {
            while (!Tool("sbd", "-d", _loop, "list").Contains("pve3\tclear", StringComparison.Ordinal))
                Assert.False(patience.IsCancellationRequested, "pve3 has taken no slot");
        }

        Tool("sbd", "-d", _loop, "-n", "an-admin", "message", "pve3", "off");

        await lab.Until(
            "pve1", s => (string)s["nodes"]!.AsArray().Single(n => (string)n!["name"]! == "pve3")!["condition"]! == "offline"
                && s["resources"]!.AsArray().All(r => (string)r!["actual"]! == "started"), "the recovery from pve3");
        Assert.Contains(
            "an-admin sent 'off' to this host's SBD mailbox", lab.DaemonLog("pve3"), StringComparison.Ordinal);
        Assert.Matches(@"pve3 \S+ power off", (await Akkaha.Run(_scratch.Folder, "lab", "status", "--folder", lab.Folder)).Output);
    }

    private static string Tool(string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
        var output = process.StandardOutput.ReadToEnd().Trim();
        process.WaitForExit();
        Assert.True(process.ExitCode == 0, $"{program} {string.Join(' ', arguments)} ended with {process.ExitCode}: {output}");
        return output;
    }
}
