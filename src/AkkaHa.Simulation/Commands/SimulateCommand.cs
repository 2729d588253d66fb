using System.Collections.Immutable;
using System.CommandLine;
using System.CommandLine.Help;
using System.Globalization;
using System.Runtime.InteropServices;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Simulation.Drills;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Hooks;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Workers;

namespace AkkaHa.Simulation.Commands;

/// <summary><c>akkaha simulate</c>: runs whole clusters in virtual time and injects faults.</summary>
internal static class SimulateCommand
{
    private static readonly Option<string?> _seeds = new("--seeds") { Description = "Range of seeds to run, A..B." };
    private static readonly Option<long?> _seed = new("--seed") { Description = "Run a single seed." };
    private static readonly Option<int?> _nodes = new("--nodes")
    {
        Description = "Number of nodes. Default: chosen by the seed.",
    };
    private static readonly Option<int?> _vms = new("--vms")
    {
        Description = "Number of VMs. Default: chosen by the seed.",
    };
    private static readonly Option<double?> _hours = new("--hours") { Description = "Simulated hours of faults for each seed." };
    private static readonly Option<double?> _minutes = new("--minutes")
    {
        Description = "Simulated minutes of faults for each seed. Default: 5.",
    };
    private static readonly Option<string?> _faults = new("--faults")
    {
        Description =
            $"Kinds of faults, separated by commas: {string.Join(", ", Enum.GetValues<FaultKind>().Select(Name))}.",
    };
    private static readonly Option<bool> _zones = new("--zones")
    {
        Description = "Give zones to every seed that has faults. Default: to a fifth of them.",
    };

    private static readonly Option<int?> _jobs = new("--jobs")
    {
        Description = "Seeds to run in parallel. Default: the number of CPUs.",
    };
    private static readonly Option<bool> _trace = new("--trace")
    {
        Description = "Print a trace. Requires --seed or --replay.",
    };
    private static readonly Option<bool> _log = new("--log") { Description = "Include the actors' logs in --trace." };
    private static readonly Option<bool> _json = new("--json") { Description = "Print the summary as JSON." };
    private static readonly Option<FileInfo?> _replay = new("--replay") { Description = "Run a saved plan again." };
    private static readonly Option<DirectoryInfo?> _save = new("--save")
    {
        Description = "Directory for the plans of failing seeds. Default: the current directory.",
    };
    private static readonly Option<FileInfo?> _falseAlarms = new("--false-alarms")
    {
        Description = "Measure how often this file's settings mistake a stall or packet loss for a node failure.",
    };

    private static readonly Option<FileInfo?> _config = new("--config")
    {
        Description = "Configuration file of a node of a live cluster, for --drill.",
    };
    private static readonly Option<FileInfo?> _state = new("--state")
    {
        Description = "State log backup (akkaha state backup), for --drill. Default: the node's journal.",
    };
    private static readonly Option<string[]?> _drill = new("--drill")
    {
        Description = "Simulate a fault on a copy of the live cluster. "
            + $"Give the fault ({string.Join(", ", PlannedDrill.Faults.Keys)}) and the node. Changes nothing.",
        Arity = new ArgumentArity(1, 2),
        AllowMultipleArgumentsPerToken = true,
    };

    private static readonly Option<int> _shrink = new("--shrink")
    {
        Description = "Maximum number of runs for shrinking a failing seed.",
        DefaultValueFactory = _ => 60,
    };
    private static readonly Option<int> _stopAfter = new("--stop-after")
    {
        Description = "Stop after this many violations.",
        DefaultValueFactory = _ => 1,
    };

    private static readonly Option<bool> _decisions = new("--decisions")
    {
        Description = "With --seeds, print a hash of each seed's decisions, to compare two builds.",
    };

    private static readonly Argument<FileInfo[]> _scenarios = new("scenarios")
    {
        Description = "Scenario files: a small cluster, a list of steps, and the expected final state.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    /// <summary>Runs the command. An error becomes one line on standard error and an exit code.</summary>
    public static int Run(string[] args)
    {
        var command = new Command(
            "simulate",
            "Run whole clusters in virtual time under seeded faults and check the safety rules after every event.")
        {
            _scenarios, _falseAlarms, _seeds, _seed, _nodes, _vms, _hours, _minutes, _faults, _jobs, _trace, _log, _json,
            _replay, _save, _shrink, _stopAfter, _config, _state, _drill, _decisions, _zones, new HelpOption(),
        };
        // Ctrl-C still prints the summary. The simulation polls the token, because nothing else can run in its process.
        using var interrupted = new CancellationTokenSource();
        void Interrupt(PosixSignalContext signal)
        {
            signal.Cancel = true;
            interrupted.Cancel();
        }

        using var ctrlC = PosixSignalRegistration.Create(PosixSignal.SIGINT, Interrupt);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Interrupt);
        command.SetAction(parsed => Simulate(parsed, interrupted.Token));
        var akkaha = new Command("akkaha") { command };
        try
        {
            var invocation = new InvocationConfiguration
            {
                EnableDefaultExceptionHandler = false,
                ProcessTerminationTimeout = null,
            };
            return akkaha.Parse(["simulate", .. args]).Invoke(invocation);
        }
        catch (OperationCanceledException)
        {
            Console.Error.WriteLine("interrupted");
            return ExitCodes.Failed;
        }
        catch (Exception e) when (e is SettingsException or FormatException)
        {
            Console.Error.WriteLine(e.Message);
            return ExitCodes.BadInput;
        }
        catch (Exception e) when (e is InvalidOperationException or IOException or UnauthorizedAccessException or StateException)
        {
            Console.Error.WriteLine(e.Message);
            return ExitCodes.Failed;
        }
    }

    private static int Simulate(ParseResult parsed, CancellationToken stop)
    {
        if (parsed.GetValue(_scenarios) is { Length: > 0 } scenarios)
            return SimulateScenarios.Run(
                scenarios, parsed.GetValue(_seed) ?? 1, parsed.GetValue(_trace), parsed.GetValue(_log),
                parsed.GetValue(_json), stop);
        if (parsed.GetValue(_drill) is { Length: > 0 } drill)
        {
            var config = parsed.GetValue(_config)
                ?? throw new FormatException("--drill needs the configuration file of a node: --config FILE.");
            return SimulateDrill.Run(config, parsed.GetValue(_state), drill, parsed.GetValue(_seed) ?? 1, parsed.GetValue(_json));
        }

        if (parsed.GetValue(_falseAlarms) is { } file)
            return SimulateFalseAlarms.Run(
                file, [.. Range(Seeds(parsed.GetValue(_seeds) ?? "1..200"))], parsed.GetValue(_jobs),
                parsed.GetValue(_json), stop);
        if (parsed.GetValue(_replay) is { } replay)
            return Single(RunPlan.FromJson(File.ReadAllText(replay.FullName)), parsed, stop).ExitCode;
        var options = new SwarmOptions
        {
            Nodes = parsed.GetValue(_nodes) is { } nodes ? InRange(nodes, "--nodes", 1, 31) : null,
            Vms = parsed.GetValue(_vms) is { } vms ? InRange(vms, "--vms", 1, 1000) : null,
            SafetySeconds = parsed.GetValue(_hours) is { } hours ? hours * 3600 : (parsed.GetValue(_minutes) ?? 5) * 60,
            Faults = Kinds(parsed.GetValue(_faults)),
            ChangesConfig = true,
            Maintains = true,
            Degrades = true,
            Automates = true,
            HasRoutineWork = true,
            HasLeftovers = true,
            HasOldShares = true,
            HasSwitchOutages = true,
            HasOrderlyStops = true,
            ChecksStandbys = true,
            DamagesJournals = true,
            ShareWithZones = parsed.GetValue(_zones) ? 1 : ZoneFaults.UsualShare,
            HasLastFailures = true,
            HasReplicas = true,
            HasQuietDays = true,
            HasGapDays = true,
            HasUnattendedDays = true,
        };
        if (parsed.GetValue(_seed) is { } seed)
        {
            var (exitCode, result) = Single(Swarm.Draw(seed, options), parsed, stop);
            if (result.Violation is not null)
                Save(result, parsed);
            return exitCode;
        }

        return Many(Seeds(parsed.GetValue(_seeds) ?? "1..100"), options, parsed, stop);
    }

    private static (int ExitCode, RunResult Result) Single(RunPlan plan, ParseResult parsed, CancellationToken stop)
    {
        TakenThreadPool.Take();
        var isTraced = parsed.GetValue(_trace);
        var logLevel = isTraced && parsed.GetValue(_log) ? "INFO" : null;
        var result = Runs.Run.Of(plan, isTraced ? Console.Out.WriteLine : null, logLevel, stop);
        var summary = new SwarmSummary();
        summary.Add(result);
        Console.Out.WriteLine(parsed.GetValue(_json)
            ? summary.ToJson()
            : $"{SimulationText.Of(summary)}{Environment.NewLine}trace {result.Hash}");
        if (result.IsCutShort)
            stop.ThrowIfCancellationRequested();
        return (result.Violation is null ? ExitCodes.Ok : ExitCodes.Failed, result);
    }

    private static int Many((long From, long To) seeds, SwarmOptions options, ParseResult parsed, CancellationToken stop)
    {
        var clock = SystemClock.Instance;
        var began = clock.GetTimestamp();
        var summary = new SwarmSummary();
        var failed = new List<RunResult>();
        var jobs = InRange(parsed.GetValue(_jobs) ?? Environment.ProcessorCount, "--jobs", 1, 256);
        var showsProgress = !parsed.GetValue(_json) && !parsed.GetValue(_decisions) && !Console.IsErrorRedirected;
        WorkerPool.Run<RunPlan, RunResult>(Worker.Swarm, Range(seeds).Select(seed => Swarm.Draw(seed, options)), jobs, result =>
        {
            summary.Add(result);
            if (parsed.GetValue(_decisions))
                Console.Error.WriteLine($"seed {result.Plan.Seed} decisions {result.Decisions}");
            if (result.Violation is not null)
            {
                failed.Add(result);
                // Reported at once, because the remaining seeds may take long.
                Console.Error.WriteLine($"seed {result.Plan.Seed}: {result.Violation}");
            }

            if (showsProgress)
                Console.Error.Write(SimulationText.Progress(summary, seeds.To - seeds.From + 1, clock.GetElapsedTime(began)));
            return failed.Count < parsed.GetValue(_stopAfter);
        }, stop);
        if (showsProgress)
            Console.Error.WriteLine();
        Console.Out.WriteLine(parsed.GetValue(_json) ? summary.ToJson() : SimulationText.Of(summary, clock.GetElapsedTime(began)));
        // After an interrupt, skip the shrinking, which takes minutes.
        stop.ThrowIfCancellationRequested();
        foreach (var result in failed)
            Save(result, parsed);
        return failed.Count == 0 ? ExitCodes.Ok : ExitCodes.Failed;
    }

    private static void Save(RunResult failed, ParseResult parsed) =>
        SimulationReplay.Save(failed, parsed.GetValue(_save)?.FullName ?? Directory.GetCurrentDirectory(), parsed.GetValue(_shrink));

    private static IEnumerable<long> Range((long From, long To) seeds)
    {
        for (var seed = seeds.From; seed <= seeds.To; seed++)
            yield return seed;
    }

    private static (long From, long To) Seeds(string text)
    {
        var parts = text.Split("..");
        return parts.Length == 2 && long.TryParse(parts[0], NumberStyles.Integer, CultureInfo.InvariantCulture, out var from)
            && long.TryParse(parts[1], NumberStyles.Integer, CultureInfo.InvariantCulture, out var to) && from <= to
            ? (from, to)
            : throw new FormatException($"--seeds is '{text}'; expected A..B, for example 1..1000.");
    }

    private static ImmutableArray<FaultKind> Kinds(string? text) => text is null
        ? []
        : [.. text.Split(',', StringSplitOptions.TrimEntries).Select(ParseKind)];

    private static FaultKind ParseKind(string word) =>
        Enum.GetValues<FaultKind>().Where(k => Name(k) == word).Select(k => (FaultKind?)k).FirstOrDefault()
        ?? throw new FormatException(
            $"--faults has '{word}'; expected one of {string.Join(", ", Enum.GetValues<FaultKind>().Select(Name))}.");

    private static string Name(FaultKind kind) => string.Concat(kind.ToString().Select(
        (c, n) => char.IsUpper(c) && n > 0 ? $"-{char.ToLowerInvariant(c)}" : $"{char.ToLowerInvariant(c)}"));

    private static int InRange(int value, string option, int min, int max) => value >= min && value <= max
        ? value
        : throw new FormatException(FormattableString.Invariant($"{option} is {value}; expected {min} to {max}."));
}
