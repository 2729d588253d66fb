using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using AkkaHa.Lab.Drills;
using AkkaHa.Lab.Drills.Soak;
using AkkaHa.Operator;
using Spectre.Console;

namespace AkkaHa.Lab;

/// <summary><c>akkaha lab</c>: runs a test cluster on this host and injects faults into it.</summary>
internal static class LabCommand
{
    private static readonly Option<string?> _folder = new("--folder")
    {
        Description = "The lab's directory. Created if missing.",
    };

    private static readonly Option<int> _nodes = new("--nodes")
    {
        Description = "The number of nodes.",
        DefaultValueFactory = _ => 3,
    };

    private static readonly Option<int> _vms = new("--vms")
    {
        Description = "The number of VMs.",
        DefaultValueFactory = _ => 6,
    };

    private static readonly Option<bool> _arbiter = new("--arbiter") { Description = "Add a node that only votes." };
    private static readonly Option<bool> _json = new("--json") { Description = "Print only the report, as JSON." };

    private static readonly Option<DirectoryInfo?> _reports = new("--reports")
    {
        Description = "The directory for reports. Default: the current directory.",
    };

    private static readonly Option<string> _hypervisor = Choice(
        "--hypervisor", "The hypervisor.", "auto", "qemu", "embedded");
    private static readonly Option<string> _storage = Choice("--storage", "The storage type.", "dir", "ceph");

    private static readonly Option<int> _osds = new("--osds")
    {
        Description = "The number of OSDs for --storage ceph.",
        DefaultValueFactory = _ => 1,
    };

    private static readonly Option<long?> _bandwidth = new("--migration-bandwidth")
    {
        Description = "The migration bandwidth limit in bytes per second.",
    };

    private static readonly Option<FileInfo?> _settings = new("--settings")
    {
        Description = "A file that overrides the default settings on all nodes, such as config/fast.conf.",
    };

    private static readonly Option<string> _power = Choice(
        "--power", "The fence device type.", "auto", "ipmi", "controller", "none");

    private static readonly Option<bool> _namespaces = new("--namespaces")
    {
        Description = "Use network namespaces for the cluster, storage and second link. Requires root.",
    };

    private static readonly Option<bool> _tls = new("--tls")
    {
        Description = "Authenticate nodes and operators with TLS certificates.",
    };

    private static readonly Option<bool> _watchdog = new("--watchdog")
    {
        Description = "Give each machine an emulated watchdog, so that a lost node fences itself.",
    };

    private static readonly JsonSerializerOptions _indented = new(Client.ApiJson.Options) { WriteIndented = true };

    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(8);

    public static Command Create()
    {
        var up = new Command("up", "Start a lab and leave it running.")
        {
            _folder, _nodes, _vms, _arbiter, _hypervisor, _storage, _osds, _power, _watchdog, _tls, _bandwidth,
            _settings, _namespaces,
        };
        up.SetAction((parsed, stop) => CommandRunner.Run(() => Up(parsed, stop)));
        var status = new Command("status", "Show a lab's status.") { _folder };
        status.SetAction((parsed, stop) => CommandRunner.Run(() => Status(Folder(parsed), stop)));
        var down = new Command("down", "Stop a lab and remove its directory.") { _folder };
        down.SetAction((parsed, stop) => CommandRunner.Run(() => Down(Folder(parsed), stop)));
        const string Description =
            "Run a test cluster on this machine. It uses real processes, TCP, VMs and fence devices.";
        return new Command("lab", Description) { up, status, down, Drill(), Soak() };
    }

    private static Command Soak()
    {
        var rounds = new Option<int>("--rounds")
        {
            Description = "The number of migrations.",
            DefaultValueFactory = _ => 100,
        };
        const string MigrateDescription =
            "Migrate a VM repeatedly, powering off the source or destination in every second round.";
        var migrate = new Command("migrate", MigrateDescription)
        {
            rounds, _folder, _nodes, _vms, _hypervisor, _storage, _osds, _power, _watchdog, _tls, _bandwidth, _settings,
            _namespaces, _json, _reports,
        };
        migrate.SetAction((parsed, stop) => CommandRunner.Run(() =>
        {
            var count = InRange(parsed.GetValue(rounds), "--rounds", 1, 100_000);
            // The soak powers nodes off so often that they would be quarantined.
            var options = Options(parsed, ScratchFolder) with { HasQuarantine = false };
            return RunDrill(
                options, (lab, _, tell, ended) => new MigrationSoak(lab, count).Run(tell, ended),
                TimeSpan.Zero, parsed.GetValue(_json), parsed.GetValue(_reports), stop);
        }));
        const string Description = "Run a soak test in a temporary lab and print a report.";
        return new Command("soak", Description) { migrate, SoakCommands() };
    }

    private static Command SoakCommands()
    {
        var minutes = new Option<double>("--minutes")
        {
            Description = "The duration of the test.",
            DefaultValueFactory = _ => 30,
        };
        var seed = new Option<int>("--seed")
        {
            Description = "The random seed for commands and faults.",
            DefaultValueFactory = _ => 1,
        };
        const string Description = "Run random commands and faults. Checks that no acknowledged command is lost, "
            + "and no VM is forgotten or runs twice.";
        var command = new Command("commands", Description)
        {
            minutes, seed, _folder, _nodes, _vms, _arbiter, _hypervisor, _storage, _osds, _power, _watchdog, _tls,
            _bandwidth, _settings, _namespaces, _json, _reports,
        };
        command.SetAction((parsed, stop) => CommandRunner.Run(() =>
        {
            var time = parsed.GetValue(minutes) is > 0 and <= 100_000 and var given
                ? TimeSpan.FromMinutes(given)
                : throw new FormatException(
                    FormattableString.Invariant($"--minutes is {parsed.GetValue(minutes)}; expected more than 0."));
            return RunDrill(
                Options(parsed, ScratchFolder),
                (lab, _, tell, ended) => new CommandSoak(lab, time, parsed.GetValue(seed)).Run(tell, ended),
                TimeSpan.Zero, parsed.GetValue(_json), parsed.GetValue(_reports), stop);
        }));
        return command;
    }

    private static Command Drill()
    {
        var limit = new Option<double?>("--limit-seconds")
        {
            Description = "The maximum failover time. Default: 15 s, or 30 s without fence devices, "
                + "plus the grace period if the node has power.",
        };
        var drill = new Command("drill", "Inject a fault into a temporary lab and print a report.");
        foreach (var (name, description, run) in Drills)
        {
            var command = new Command(name, description)
            {
                _folder, _nodes, _vms, _arbiter, _hypervisor, _storage, _osds, _power, _watchdog, _tls, _bandwidth,
                _settings, _namespaces, _json, limit, _reports,
            };
            command.SetAction((parsed, stop) => CommandRunner.Run(() => RunDrill(
                Options(parsed, ScratchFolder), run,
                TimeSpan.FromSeconds(parsed.GetValue(limit) ?? DefaultLimit(name, parsed)),
                parsed.GetValue(_json), parsed.GetValue(_reports), stop)));
            drill.Subcommands.Add(command);
        }

        return drill;
    }

    private static int DefaultLimit(string drill, ParseResult parsed) =>
        (parsed.GetValue(_power) == "none" ? 30 : 15) + drill switch
        {
            "kill-daemon" or "freeze-daemon" => 60,
            "cluster-cut" or "one-way" or "freeze-host" => 15,
            _ => 0,
        };

    private delegate Task<DrillReport> DrillRun(
        LabCluster lab, TimeSpan limit, Action<string> tell, CancellationToken stop);

    private static readonly (string Name, string Description, DrillRun Run)[] Drills =
    [
        ("power-off", "Cut the power of the node that hosts the CRM.",
            (lab, limit, tell, stop) => new FailoverDrill(lab, NodeFault.PowerCut, limit).Run(tell, stop)),
        ("power-off-other", "Cut the power of a node that does not host the CRM.",
            (lab, limit, tell, stop) => new FailoverDrill(lab, NodeFault.OtherPowerCut, limit).Run(tell, stop)),
        ("kill-daemon", "Kill the daemon of the CRM's node; its VMs keep running.",
            (lab, limit, tell, stop) => new FailoverDrill(lab, NodeFault.DaemonKill, limit).Run(tell, stop)),
        ("freeze-daemon", "SIGSTOP the daemon of the CRM's node; its VMs keep running.",
            (lab, limit, tell, stop) => new FailoverDrill(lab, NodeFault.DaemonFreeze, limit).Run(tell, stop)),
        ("freeze-host", "SIGSTOP the CRM's whole node, then thaw it. Needs --storage ceph --power none.",
            (lab, limit, tell, stop) => new FrozenHostDrill(lab, limit).Run(tell, stop)),
        ("no-quorum", "Power off all nodes but one; no VM may start.",
            (lab, _, tell, stop) => new NoQuorumDrill(lab, TimeSpan.FromSeconds(15)).Run(tell, stop)),
        ("power-off-twice", "Power off the CRM's node, bring it back, then repeat.",
            (lab, limit, tell, stop) => new TwiceDrill(lab, limit).Run(tell, stop)),
        ("migrate", "Migrate every VM live to another node.",
            (lab, _, tell, stop) => new MigrationDrill(lab).Run(tell, stop)),
        ("migrate-cut", "Cut the power of the CRM's node while a VM moves between the two others.",
            (lab, _, tell, stop) => new MigrationCutDrill(lab).Run(tell, stop)),
        ("recovery-cut", "Power off a node, then the CRM's node during recovery. Needs --nodes 5.",
            (lab, _, tell, stop) => new SecondFaultDrill(lab, SecondFault.CrmDuringRecovery).Run(tell, stop)),
        ("return-fenced", "Kill a node's daemon, and start it again while the node is being fenced.",
            (lab, _, tell, stop) => new SecondFaultDrill(lab, SecondFault.ReturnDuringFence).Run(tell, stop)),
        ("maintenance", "Drain a node by live migration, then end its maintenance.",
            (lab, _, tell, stop) => new MaintenanceDrill(lab).Run(tell, stop)),
        .. NetworkFault.All.Select(fault => ((string, string, DrillRun))(
            fault.Name, $"{fault.Description} Needs --namespaces.",
            (lab, limit, tell, stop) => new NetworkDrill(lab, fault, limit).Run(tell, stop))),
    ];

    private static async Task<int> Up(ParseResult parsed, CancellationToken stop)
    {
        await using var lab = await LabCluster.Create(Options(parsed, DefaultFolder), SystemClock.Instance, stop)
            .ConfigureAwait(false);
        try
        {
            await lab.Up(Tell, stop).ConfigureAwait(false);
        }
        catch
        {
            await lab.Down(keepFiles: true).ConfigureAwait(false);
            throw;
        }

        var first = lab.Plan.Nodes.First();
        Tell(lab.Plan.HasTls
            ? $"the lab is up in {lab.Plan.Folder}; try: akkaha status --config {lab.Plan.ConfigFile(first)}"
            : $"the lab is up in {lab.Plan.Folder}; try: akkaha status --node {lab.Plan.Endpoint(first)}");
        if (lab.Plan.HasTls)
        {
            var password = await File.ReadAllTextAsync(lab.Plan.PagePasswordFile, stop).ConfigureAwait(false);
            Tell($"its page is {lab.Plan.Page(first)}; sign in as admin or viewer with {password}");
        }
        Tell($"it stays up until: akkaha lab down --folder {lab.Plan.Folder}");
        return ExitCodes.Ok;
    }

    private static async Task<int> Status(string folder, CancellationToken stop)
    {
        await using var lab = await LabCluster.Open(LabPlan.Load(folder), SystemClock.Instance, stop).ConfigureAwait(false);
        Tell($"lab in {folder}: hypervisor {lab.Plan.Hypervisor}, power {lab.Plan.FenceDevice}");
        foreach (var node in lab.Plan.Nodes)
        {
            var power = await lab.Machine(node).StatusAsync(stop).ConfigureAwait(false);
            Tell($"{node} {lab.Plan.Endpoint(node)} power {power.ToString().ToLowerInvariant()}");
        }
        if (await lab.Status(lab.Plan.Nodes, StatusTimeout).ConfigureAwait(false) is { } status)
        {
            StatusText.Write(AnsiConsole.Console, status);
            return ExitCodes.Ok;
        }

        throw new LabException("No node of the lab answers.");
    }

    private static async Task<int> Down(string folder, CancellationToken stop)
    {
        await using var lab = await LabCluster.Open(LabPlan.Load(folder), SystemClock.Instance, stop).ConfigureAwait(false);
        await lab.Down(keepFiles: false).ConfigureAwait(false);
        Tell($"the lab in {folder} is down and removed");
        return ExitCodes.Ok;
    }

    private static async Task<int> RunDrill(
        LabOptions options, DrillRun run, TimeSpan limit, bool json, DirectoryInfo? reports, CancellationToken stop)
    {
        Action<string> tell = json ? _ => { } : Tell;
        await using var lab = await LabCluster.Create(options, SystemClock.Instance, stop).ConfigureAwait(false);
        var keep = true;
        try
        {
            await lab.Up(tell, stop).ConfigureAwait(false);
            var report = await run(lab, limit, tell, stop).ConfigureAwait(false);
            keep = !report.Passed;
            if (keep)
                await Console.Error.WriteLineAsync($"the lab's files are kept in {lab.Plan.Folder}").ConfigureAwait(false);
            await Show(report, json, reports, tell).ConfigureAwait(false);
            return report.Passed ? ExitCodes.Ok : ExitCodes.Failed;
        }
        catch when (stop.IsCancellationRequested)
        {
            // The files of an interrupted drill are of no use for diagnosis.
            keep = false;
            throw;
        }
        finally
        {
            await lab.Down(keep).ConfigureAwait(false);
        }
    }

    private static async Task Show(DrillReport report, bool json, DirectoryInfo? reports, Action<string> tell)
    {
        var directory = reports?.FullName ?? Directory.GetCurrentDirectory();
        Directory.CreateDirectory(directory);
        var name = string.Create(
            CultureInfo.InvariantCulture, $"drill-{report.Drill.Split(' ')[0]}-{report.Date:yyyyMMdd-HHmmss}");
        var markdown = Client.DrillText.Markdown(report.Shown());
        var text = JsonSerializer.Serialize(report.Shown(), _indented);
        await File.WriteAllTextAsync(Path.Combine(directory, name + ".md"), markdown).ConfigureAwait(false);
        await File.WriteAllTextAsync(Path.Combine(directory, name + ".json"), text).ConfigureAwait(false);
        await Console.Out.WriteLineAsync(json ? text : markdown).ConfigureAwait(false);
        tell($"saved as {Path.Combine(directory, name)}.md and .json");
    }

    private static LabOptions Options(ParseResult parsed, string defaultFolder) => new(
        parsed.GetValue(_folder) ?? defaultFolder,
        InRange(parsed.GetValue(_nodes), "--nodes", parsed.GetValue(_arbiter) ? 2 : 3, parsed.GetValue(_arbiter) ? 6 : 7),
        InRange(parsed.GetValue(_vms), "--vms", 1, 300), parsed.GetValue(_arbiter),
        parsed.GetValue(_hypervisor)!, parsed.GetValue(_power)!)
    {
        MigrationBandwidth = parsed.GetValue(_bandwidth),
        HasWatchdogs = parsed.GetValue(_watchdog),
        HasNamespaces = parsed.GetValue(_namespaces),
        UsesCeph = parsed.GetValue(_storage) == "ceph",
        Osds = InRange(parsed.GetValue(_osds), "--osds", 1, 9),
        HasTls = parsed.GetValue(_tls),
        Settings = parsed.GetValue(_settings)?.FullName,
    };

    private static string DefaultFolder => Path.Combine(Path.GetTempPath(), "akkaha-lab");

    private static string ScratchFolder => Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());

    private static string Folder(ParseResult parsed) => Path.GetFullPath(parsed.GetValue(_folder) ?? DefaultFolder);

    private static int InRange(int value, string option, int min, int max) =>
        value >= min && value <= max
            ? value
            : throw new FormatException(FormattableString.Invariant($"{option} is {value}; expected {min} to {max}."));

    private static void Tell(string text) => Console.Out.WriteLine(text);

    private static Option<string> Choice(string name, string description, params string[] values)
    {
        var option = new Option<string>(name)
        {
            Description = $"{description} {string.Join(", ", values)}.",
            DefaultValueFactory = _ => values[0],
        };
        option.AcceptOnlyFromAmong(values);
        return option;
    }
}
