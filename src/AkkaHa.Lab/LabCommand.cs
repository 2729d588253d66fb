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
    private static readonly Option<string?> _path = new("--folder")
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
        "--power", "The fence device type.", "auto", "ipmi", "redfish", "plugs", "controller", "none");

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
            _path, _nodes, _vms, _arbiter, _hypervisor, _storage, _osds, _power, _watchdog, _tls, _bandwidth,
            _settings, _namespaces,
        };
        up.SetAction((parsed, stop) => CommandRunner.Run(() => Up(parsed, stop)));
        var status = new Command("status", "Show a lab's status.") { _path };
        status.SetAction((parsed, stop) => CommandRunner.Run(() => Status(LabDirectory(parsed), stop)));
        var down = new Command("down", "Stop a lab and remove its directory.") { _path };
        down.SetAction((parsed, stop) => CommandRunner.Run(() => Down(LabDirectory(parsed), stop)));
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
            rounds, _path, _nodes, _vms, _hypervisor, _storage, _osds, _power, _watchdog, _tls, _bandwidth, _settings,
            _namespaces, _json, _reports,
        };
        migrate.SetAction((parsed, stop) => CommandRunner.Run(() =>
        {
            var count = InRange(parsed.GetValue(rounds), "--rounds", 1, 100_000);
            // The soak powers nodes off so often that they would be quarantined.
            var options = DrillOptions(parsed) with { HasQuarantine = false };
            return RunDrill(
                options, (lab, _, progress, cancellation) => new MigrationSoak(lab, count).Run(progress, cancellation),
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
            minutes, seed, _path, _nodes, _vms, _arbiter, _hypervisor, _storage, _osds, _power, _watchdog, _tls,
            _bandwidth, _settings, _namespaces, _json, _reports,
        };
        command.SetAction((parsed, stop) => CommandRunner.Run(() =>
        {
            var time = parsed.GetValue(minutes) is > 0 and <= 100_000 and var given
                ? TimeSpan.FromMinutes(given)
                : throw new FormatException(
                    FormattableString.Invariant($"--minutes is {parsed.GetValue(minutes)}; expected more than 0."));
            return RunDrill(
                DrillOptions(parsed),
                (lab, _, progress, cancellation) => new CommandSoak(lab, time, parsed.GetValue(seed)).Run(progress, cancellation),
                TimeSpan.Zero, parsed.GetValue(_json), parsed.GetValue(_reports), stop);
        }));
        return command;
    }

    private static Command Drill()
    {
        var limit = new Option<double?>("--limit-seconds")
        {
            Description = "The maximum failover time. Default: 15 s, or 50 s without fence devices, "
                + "plus the grace period if the node has power.",
        };
        var drill = new Command("drill", "Inject a fault into a temporary lab and print a report.");
        foreach (var (name, description, run) in Drills)
        {
            var command = new Command(name, description)
            {
                _path, _nodes, _vms, _arbiter, _hypervisor, _storage, _osds, _power, _watchdog, _tls, _bandwidth,
                _settings, _namespaces, _json, limit, _reports,
            };
            command.SetAction((parsed, stop) => CommandRunner.Run(() => RunDrill(
                DrillOptions(parsed), run,
                TimeSpan.FromSeconds(parsed.GetValue(limit) ?? DefaultLimit(name, parsed)),
                parsed.GetValue(_json), parsed.GetValue(_reports), stop)));
            drill.Subcommands.Add(command);
        }

        return drill;
    }

    private static int DefaultLimit(string drill, ParseResult parsed) =>
        (parsed.GetValue(_power) == "none" ? 50 : 15) + drill switch
        {
            "kill-daemon" or "freeze-daemon" => 60,
            "cluster-cut" or "one-way" or "freeze-host" => 15,
            _ => 0,
        };

    private delegate Task<DrillReport> DrillRun(
        LabCluster lab, TimeSpan limit, Action<string> progress, CancellationToken stop);

    private static readonly (string Name, string Description, DrillRun Run)[] Drills =
    [
        ("power-off", "Cut the power of the node that hosts the CRM.",
            (lab, limit, progress, stop) => new FailoverDrill(lab, NodeFault.PowerCut, limit).Run(progress, stop)),
        ("power-off-other", "Cut the power of a node that does not host the CRM.",
            (lab, limit, progress, stop) => new FailoverDrill(lab, NodeFault.OtherPowerCut, limit).Run(progress, stop)),
        ("kill-daemon", "Kill the daemon of the CRM's node; its VMs keep running.",
            (lab, limit, progress, stop) => new FailoverDrill(lab, NodeFault.DaemonKill, limit).Run(progress, stop)),
        ("freeze-daemon", "SIGSTOP the daemon of the CRM's node; its VMs keep running.",
            (lab, limit, progress, stop) => new FailoverDrill(lab, NodeFault.DaemonSuspension, limit).Run(progress, stop)),
        ("freeze-host", "SIGSTOP the CRM's whole node, then thaw it. Needs --storage ceph --power none.",
            (lab, limit, progress, stop) => new SuspendedHostDrill(lab, limit).Run(progress, stop)),
        ("no-quorum", "Power off all nodes but one; no VM may start.",
            (lab, _, progress, stop) => new NoQuorumDrill(lab, TimeSpan.FromSeconds(15)).Run(progress, stop)),
        ("power-off-twice", "Power off the CRM's node, bring it back, then repeat.",
            (lab, limit, progress, stop) => new RepeatedPowerCutDrill(lab, limit).Run(progress, stop)),
        ("migrate", "Migrate every VM live to another node.",
            (lab, _, progress, stop) => new MigrationDrill(lab).Run(progress, stop)),
        ("migrate-cut", "Cut the power of the CRM's node while a VM moves between the two others.",
            (lab, _, progress, stop) => new MigrationCutDrill(lab).Run(progress, stop)),
        ("recovery-cut", "Power off a node, then the CRM's node during recovery. Needs --nodes 5.",
            (lab, _, progress, stop) => new SecondFaultDrill(lab, SecondFault.CrmDuringRecovery).Run(progress, stop)),
        ("return-fenced", "Kill a node's daemon, and start it again while the node is being fenced.",
            (lab, _, progress, stop) => new SecondFaultDrill(lab, SecondFault.ReturnDuringFence).Run(progress, stop)),
        ("maintenance", "Drain a node by live migration, then end its maintenance.",
            (lab, _, progress, stop) => new MaintenanceDrill(lab).Run(progress, stop)),
        .. NetworkFault.All.Select(fault => ((string, string, DrillRun))(
            fault.Name, $"{fault.Description} Needs --namespaces.",
            (lab, limit, progress, stop) => new NetworkDrill(lab, fault, limit).Run(progress, stop))),
    ];

    private static async Task<int> Up(ParseResult parsed, CancellationToken stop)
    {
        await using var lab = await LabCluster.Create(Options(parsed, DefaultDirectory), SystemClock.Instance, stop)
            .ConfigureAwait(false);
        try
        {
            await lab.Up(Print, stop).ConfigureAwait(false);
        }
        catch
        {
            await lab.Down(keepFiles: true).ConfigureAwait(false);
            throw;
        }

        var first = lab.Plan.Nodes.First();
        Print($"the lab is up in {lab.Plan.DirectoryPath}; try: akkaha status --config {lab.Plan.ConfigFile(first)}");
        if (lab.Plan.HasTls)
        {
            var password = await File.ReadAllTextAsync(lab.Plan.PagePasswordFile, stop).ConfigureAwait(false);
            Print($"its page is {lab.Plan.Page(first)}; sign in as admin or viewer with {password}");
        }
        Print($"it stays up until: akkaha lab down --folder {lab.Plan.DirectoryPath}");
        return ExitCodes.Ok;
    }

    private static async Task<int> Status(string directory, CancellationToken stop)
    {
        await using var lab = await LabCluster.Open(LabPlan.Load(directory), SystemClock.Instance, stop).ConfigureAwait(false);
        Print($"lab in {directory}: hypervisor {lab.Plan.Hypervisor}, power {lab.Plan.FenceDevice}");
        foreach (var node in lab.Plan.Nodes)
        {
            var power = await lab.Machine(node).StatusAsync(stop).ConfigureAwait(false);
            Print($"{node} {lab.Plan.Endpoint(node)} power {power.ToString().ToLowerInvariant()}");
        }
        if (await lab.Status(lab.Plan.Nodes, StatusTimeout).ConfigureAwait(false) is { } status)
        {
            StatusText.Write(AnsiConsole.Console, status);
            return ExitCodes.Ok;
        }

        throw new LabException("No node of the lab answers.");
    }

    private static async Task<int> Down(string directory, CancellationToken stop)
    {
        await using var lab = await LabCluster.Open(LabPlan.Load(directory), SystemClock.Instance, stop).ConfigureAwait(false);
        await lab.Down(keepFiles: false).ConfigureAwait(false);
        Print($"the lab in {directory} is down and removed");
        return ExitCodes.Ok;
    }

    private static async Task<int> RunDrill(
        LabOptions options, DrillRun run, TimeSpan limit, bool json, DirectoryInfo? reports, CancellationToken stop)
    {
        Action<string> progress = json ? _ => { } : Print;
        await using var lab = await LabCluster.Create(options, SystemClock.Instance, stop).ConfigureAwait(false);
        var keep = true;
        try
        {
            await lab.Up(progress, stop).ConfigureAwait(false);
            var report = await run(lab, limit, progress, stop).ConfigureAwait(false);
            keep = !report.Passed;
            if (keep)
                Console.Error.WriteLine($"the lab's files are kept in {lab.Plan.DirectoryPath}");
            await Show(report, json, reports, progress).ConfigureAwait(false);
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

    private static async Task Show(DrillReport report, bool json, DirectoryInfo? reports, Action<string> progress)
    {
        var directory = reports?.FullName ?? Directory.GetCurrentDirectory();
        Directory.CreateDirectory(directory);
        var name = string.Create(
            CultureInfo.InvariantCulture, $"drill-{report.Drill.Split(' ')[0]}-{report.Date:yyyyMMdd-HHmmss}");
        var markdown = Client.DrillText.Markdown(report.ToClientReport());
        var text = JsonSerializer.Serialize(report.ToClientReport(), _indented);
        await File.WriteAllTextAsync(Path.Combine(directory, name + ".md"), markdown).ConfigureAwait(false);
        await File.WriteAllTextAsync(Path.Combine(directory, name + ".json"), text).ConfigureAwait(false);
        await Console.Out.WriteLineAsync(json ? text : markdown).ConfigureAwait(false);
        progress($"saved as {Path.Combine(directory, name)}.md and .json");
    }

    private static LabOptions Options(ParseResult parsed, string defaultDirectory) => new(
        parsed.GetValue(_path) ?? defaultDirectory,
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

    private static string DefaultDirectory => Path.Combine(Path.GetTempPath(), "akkaha-lab");

    private static LabOptions DrillOptions(ParseResult parsed) =>
        Options(parsed, ScratchDirectory) with { LeavesFencedOff = true };

    private static string ScratchDirectory => Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());

    private static string LabDirectory(ParseResult parsed) =>
        Path.GetFullPath(parsed.GetValue(_path) ?? DefaultDirectory);

    private static int InRange(int value, string option, int min, int max) =>
        value >= min && value <= max
            ? value
            : throw new FormatException(FormattableString.Invariant($"{option} is {value}; expected {min} to {max}."));

    private static void Print(string text) => Console.Out.WriteLine(text);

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
