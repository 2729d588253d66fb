using System.Globalization;
using AkkaHa.Devices.Processes;
using AkkaHa.TestSupport;

namespace AkkaHa.Cli.Tests;

[Collection(LabCollection.Name)]
[Trait("Tier", "Long")]
public sealed class DamagedNodeTests : IDisposable
{
    private const int SigKill = 9;
    private const int SigTerm = 15;
    private const int StartDaemon = 10;

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task A_node_whose_files_are_all_damaged_heals_and_keeps_its_guests()
    {
        var settings = Path.Combine(_scratch.Folder, "patient.conf");
        await File.WriteAllTextAsync(settings, "akkaha.timing.silent-grace = 10m");
        await using var lab = await RunningLab.Up(
            _scratch.Folder, "--hypervisor", "embedded", "--power", "none", "--vms", "3", "--settings", settings);
        var chance = new Random(1);
        Assert.Equal(3, Guests(lab).Count);
        foreach (var node in (string[])["pve3", "pve1", "pve2"])
        {
            var machine = Path.GetDirectoryName(lab.Config(node))!;
            var (data, guests) = (Path.Combine(machine, "data"), Guests(lab));
            var resources = await Run(lab, node, "resource", "list");
            var daemon = WatchedProcess.Open(lab.DaemonPid(node))!;
            Assert.True(daemon.Signal(SigKill));
            await daemon.Exited;

            var files = Directory.GetFiles(data, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal);
            foreach (var file in files.Where(file => File.ReadAllBytes(file).Any(each => each != 0)))
                RandomDamage.Inflict(file, chance);
            var init = (await File.ReadAllTextAsync(Path.Combine(machine, "machine.pid"))).Split(' ')[0];
            Assert.True(WatchedProcess.Open(int.Parse(init, CultureInfo.InvariantCulture))!.Signal(StartDaemon));

            await UntilItVotes(lab, node);
            Assert.Equal(guests, Guests(lab));
            Assert.Equal(resources, await Run(lab, node, "resource", "list"));
            Assert.Contains("state-damaged", await Run(lab, node, "events"), StringComparison.Ordinal);
            Assert.Contains("3 resources", await Run(lab, node, "state", "verify"), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task One_command_repairs_a_majority_of_damaged_journals_under_running_guests()
    {
        await using var lab = await RunningLab.Up(_scratch.Folder, "--power", "ipmi", "--watchdog", "--vms", "3");
        var guests = Guests(lab);
        string[] damaged = ["pve2", "pve3"];
        foreach (var node in damaged)
        {
            var daemon = WatchedProcess.Open(lab.DaemonPid(node))!;
            Assert.True(daemon.Signal(SigTerm));
            await daemon.Exited;
        }

        foreach (var machine in damaged.Select(node => Path.GetDirectoryName(lab.Config(node))!))
        {
            foreach (var file in Directory.GetFiles(Path.Combine(machine, "data"), "journal.db*"))
                await File.WriteAllTextAsync(file, "This is no database any more.");
            var init = (await File.ReadAllTextAsync(Path.Combine(machine, "machine.pid"))).Split(' ')[0];
            Assert.True(WatchedProcess.Open(int.Parse(init, CultureInfo.InvariantCulture))!.Signal(StartDaemon));
        }

        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (await Run(lab, "pve1", "problems") is var problems
            && !problems.Contains("quorum repair", StringComparison.Ordinal))
            Assert.False(patience.IsCancellationRequested, problems);
        Assert.DoesNotMatch("systemctl start|is unreachable", await Run(lab, "pve1", "problems"));
        var said = await Run(lab, "pve1", "quorum", "repair");

        Assert.True(said.Contains("The cluster is armed again", StringComparison.Ordinal), said);
        await UntilItVotes(lab, "pve3");
        Assert.Equal(guests, Guests(lab));
    }

    private static List<string> Guests(RunningLab lab) =>
        [.. Directory.GetFiles(lab.Folder, "vm-*.pid", SearchOption.AllDirectories).Order().Select(File.ReadAllText)];

    private async Task UntilItVotes(RunningLab lab, string node)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (await Run(lab, node, "quorum", "status") is var votes
            && (votes.AsSpan().Count("up to date") < 3 || !votes.Contains("is healthy", StringComparison.Ordinal)))
            Assert.False(patience.IsCancellationRequested, votes + lab.DaemonLog(node));
    }

    private async Task<string> Run(RunningLab lab, string node, params string[] command) =>
        (await Akkaha.Run(_scratch.Folder, [.. command, "--config", lab.Config(node)])).Output;
}
