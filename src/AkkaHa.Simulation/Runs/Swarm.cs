using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Faults;

namespace AkkaHa.Simulation.Runs;

/// <summary>What the runs of a swarm have in common; what is null is drawn by each seed for itself.</summary>
public sealed record SwarmOptions
{
    /// <summary>How many nodes.</summary>
    public int? Nodes { get; init; }

    /// <summary>How many VMs.</summary>
    public int? Vms { get; init; }

    /// <summary>Whether some runs also change the configuration and the set of nodes.</summary>
    public bool ChangesConfig { get; init; }

    /// <summary>Whether some runs also use rolling maintenance and rebalancing.</summary>
    public bool Maintains { get; init; }

    /// <summary>How long faults happen.</summary>
    public double SafetySeconds { get; init; } = 300;

    /// <summary>The kinds of faults to draw from; all if empty.</summary>
    public ImmutableArray<FaultKind> Faults { get; init; } = [];
}

/// <summary>
/// Draws a run from a seed. Each seed has its own mix of faults: one that has a little of everything seldom gets where two kinds alone lead.
/// </summary>
public static class Swarm
{
    // A large cluster takes as long as a hundred small ones, and nearly all that can go wrong goes wrong in a small one.
    private const double ShareOfLarge = 0.001;
    private const int LargeNodes = 31;
    private const int LargeVmsFor = 5;

    // What operators seldom do. Most seeds go without: a disarmed cluster recovers nothing, and that hides what faults lead to.
    private const double ShareWithRareSteps = 0.25;

    // After which an operator goes on with fewer votes.
    private const double ShareWithLostMajority = 0.2;

    // In which an operator puts the whole cluster back to a backup.
    private const double ShareWithRollback = 0.2;

    // Of the operators who restore a backup: those who disarm the cluster with it.
    private const double ShareWithDisarmedRestores = 0.3;

    // Somebody has pulled cables, or copied a device's address. It is there for long, and matters when another node is lost.
    private const double ShareWithCrossedDevices = 0.1;

    // Of the clusters whose network stays whole: somebody has given a node the BMC of a machine outside the cluster.
    private const double ShareWithStrangers = 0.3;

    // Clusters whose guests libvirt runs.
    private const double ShareWithEarlyEnds = 0.25;

    // Clusters with large guests.
    private const double ShareWithSlowGuests = 0.2;

    // People who move guests with the hypervisor's own tools.
    private const double ShareWithHandMoves = 0.25;

    // And start them.
    private const double ShareWithHandStarts = 0.25;

    // And repair the disk of one with a rescue system.
    private const double ShareWithRescue = 0.15;

    // Clusters that are drilled while real faults happen.
    private const double ShareWithDrills = 0.25;

    // Clusters whose guests commands start, as OCF agents do.
    private const double ShareWithCommands = 0.15;

    // A hypervisor's daemon that hangs, or an agent that is late.
    private const double ShareWithSilentHypervisors = 0.15;

    // The network of the management controllers fails for one node.
    private const double ShareWithCutFencePaths = 0.15;

    private static readonly ImmutableArray<FaultKind> All = [.. Enum.GetValues<FaultKind>().Where(kind => kind is not (FaultKind.BmcsCrossed or FaultKind.HypervisorSilent or FaultKind.FencePathCut or FaultKind.BmcOfStranger))];

    /// <summary>The plan of a seed.</summary>
    public static RunPlan Draw(long seed, SwarmOptions options)
    {
        if (options.Maintains)
            return MaintenanceSteps.AddTo(Draw(seed, options with { Maintains = false }));
        if (options.ChangesConfig)
            return ConfigChanges.AddTo(Draw(seed, options with { ChangesConfig = false }));
        var chance = new Chance(seed, "swarm");
        var isLarge = new Chance(seed, "size").Is(ShareOfLarge);
        var nodes = options.Nodes ?? (isLarge ? LargeNodes : chance.Of([2, 3, 3, 3, 5, 5, 7]));
        var vms = options.Vms ?? (chance.Between(1, 12) * (isLarge ? LargeVmsFor : 1));
        var kinds = options.Faults.IsEmpty ? All : options.Faults;
        var mix = kinds.Where(_ => chance.Is(0.35)).ToList();
        if (mix.Count == 0)
            mix.Add(chance.Of(kinds));
        // One fault every few seconds to one every minute or so.
        var pause = chance.Span(TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(60)).TotalSeconds;
        var names = Enumerable.Range(1, nodes == 2 ? 3 : nodes).Select(Node).ToImmutableArray();
        var isTight = chance.Is(0.3);
        var hasBmcs = chance.Is(0.7);
        var plan = new RunPlan
        {
            Seed = seed,
            Nodes = nodes,
            HasArbiter = nodes == 2,
            Vms = vms,
            SafetySeconds = options.SafetySeconds,
            VmsPerMachine = isTight ? (vms / nodes) + chance.Between(1, 3) : 1000,
            RestrictedVms = !isTight && chance.Is(0.4) ? chance.Between(1, vms) : 0,
            HasBmcs = hasBmcs,
            BmcsHaveOwnPower = chance.Is(0.7),
            HasWatchdogs = chance.Is(hasBmcs ? 0.5 : 0.9),
            HasPdus = chance.Is(0.3),
            HasSbd = chance.Is(0.3),
            HasStorage = chance.Is(0.4),
            SourcesEndEarly = new Chance(seed, "sources that end early").Is(ShareWithEarlyEnds),
            HasSlowGuests = new Chance(seed, "slow guests").Is(ShareWithSlowGuests),
            StartsByCommand = new Chance(seed, "starts by command").Is(ShareWithCommands),
            RestoresDisarmed = new Chance(seed, "disarmed restores").Is(ShareWithDisarmedRestores),
            DriftPercent = chance.Is(0.5) ? 1 : 0,
            RepairSeconds = chance.Between(10, 90),
            Configuration = chance.Is(0.25) ? "timing { heartbeat-interval = 300ms, acceptable-pause = 1200ms, stable-after = 1s, gossip-interval = 100ms, authority-ttl = 1200ms, freeze-tolerance = 500ms }"
                : seed % 3 == 0 ? RunPlan.NoGrace : "",
            Faults = [.. Bearable(Times(chance, 5, options.SafetySeconds, pause).Select(at => DrawFault(chance, chance.Of(mix), at, names)))],
            Operator = [.. Times(chance, 30, options.SafetySeconds, chance.Between(5, 60)).Select(at => DrawStep(chance, at, names, vms))],
        };
        var crossed = new Chance(seed, "crossed devices");
        if (plan.HasBmcs && options.Faults.IsEmpty && crossed.Is(ShareWithCrossedDevices))
            plan = plan with { Faults = [.. CrossedDevices(crossed, options.SafetySeconds, names), .. plan.Faults] };
        var silent = new Chance(seed, "silent hypervisors");
        if (options.Faults.IsEmpty && silent.Is(ShareWithSilentHypervisors))
            plan = plan with { Faults = [.. plan.Faults, .. Times(silent, 20, options.SafetySeconds, silent.Between(10, 60)).Select(at => DrawFault(silent, FaultKind.HypervisorSilent, at, names))] };
        var fencePaths = new Chance(seed, "fence paths");
        if (plan.HasBmcs && options.Faults.IsEmpty && fencePaths.Is(ShareWithCutFencePaths))
            plan = plan with { Faults = [.. plan.Faults, .. Times(fencePaths, 20, options.SafetySeconds, fencePaths.Between(20, 60)).Select(at => DrawFault(fencePaths, FaultKind.FencePathCut, at, names))] };
        var rare = new Chance(seed, "rare steps");
        if (rare.Is(ShareWithRareSteps))
            plan = plan with { Operator = [.. plan.Operator, .. RareSteps(rare, plan, names)] };
        var hand = new Chance(seed, "steps by hand");
        if (hand.Is(ShareWithHandMoves))
            plan = plan with { Operator = [.. plan.Operator, .. StepsByHand(hand, plan, names)] };
        var drills = new Chance(seed, "drills");
        if (drills.Is(ShareWithDrills))
            plan = plan with { Operator = [.. plan.Operator, .. Drills(drills, plan, names)] };
        var disks = new Chance(seed, "disks");
        // A backup that is restored does not know of the disks that were given away since.
        if (disks.Is(ShareWithRareSteps) && plan.Operator.All(step => step.Verb != "restore"))
            plan = plan with { Operator = [.. plan.Operator, .. DiskSteps(disks, plan, names)] };
        var starts = new Chance(seed, "starts by hand");
        // Who has given a guest's disk away starts it no more. And a hypervisor that is silent for long cannot say what was started by hand.
        if (starts.Is(ShareWithHandStarts) && plan.Operator.All(step => step.Verb != "disk") && plan.Faults.All(fault => fault.Kind != FaultKind.HypervisorSilent))
            plan = plan with { Operator = [.. plan.Operator, .. StartsByHand(starts, plan, names)] };
        var rescue = new Chance(seed, "rescue system");
        if (options.Faults.IsEmpty && rescue.Is(ShareWithRescue) && plan.Operator.All(step => step.Verb != "disk"))
            plan = plan with { Operator = [.. plan.Operator, DrawStep(rescue, Math.Round(15 + (rescue.NextDouble() * plan.SafetySeconds * 0.3), 3), names, vms) with { Verb = "rescue" }] };
        plan = WithLostMajority(plan, new Chance(seed, "lost majority"), names);
        plan = WithRollback(plan, new Chance(seed, "rolled back"), names);
        var stranger = new Chance(seed, "controller of a stranger");
        // Only the host's own answer shows that what reads off is another machine.
        if (plan.HasBmcs && options.Faults.IsEmpty && IsNetworkWhole(plan) && stranger.Is(ShareWithStrangers))
            plan = plan with { Faults = [.. plan.Faults, .. ControllerOfStranger(stranger, options.SafetySeconds, names)] };
        var button = new Chance(seed, "switched on by hand");
        if (!button.Is(ShareWithHandStarts) || !options.Faults.IsEmpty || plan.Operator.Any(step => step.Verb == "disk") || !ShowsPowerReturn(plan))
            return plan with { HasManualTools = NeedsManualTools(plan) || new Chance(seed, "manual tools").Is(0.3) };
        var switchedOn = DrawStep(button, Math.Round(plan.SafetySeconds * (0.4 + (button.NextDouble() * 0.3)), 3), names, vms);
        var verb = button.Of(["start-without-daemon", "start-after-shutdown"]);
        // A quick failover waits for no such host, so the node that the guest leaves has to stay.
        var isMoved = IsNetworkWhole(plan) && plan.Faults.All(fault => fault.Kind is >= FaultKind.BmcSlow and <= FaultKind.BmcReset or FaultKind.GuestCrash) && button.Is(0.5);
        return plan with { Operator = [.. plan.Operator, switchedOn with { Verb = isMoved ? "move-without-daemon" : verb }] };
    }

    /// <summary>The name of a run's node.</summary>
    /// <param name="number">From 1 on.</param>
    public static string Node(int number) => string.Create(CultureInfo.InvariantCulture, $"n{number}");

    private static bool NeedsManualTools(RunPlan plan) => plan.StartsByCommand || plan.SourcesEndEarly
        || plan.Operator.Any(step =>
            step.Verb is "by-hand" or "by-hand-ignored" or "start-by-hand" or "lend-disks" or "rescue");

    // That a host is on again shows on the network, or by a controller that answers for its own machine. Where both fail, nothing can tell.
    private static bool ShowsPowerReturn(RunPlan plan) => !Has(plan, FaultKind.HypervisorSilent) && (IsNetworkWhole(plan)
        || (plan.HasBmcs && !Has(plan, FaultKind.BmcDead, FaultKind.BmcSlow, FaultKind.BmcLate, FaultKind.BmcReset, FaultKind.BmcsCrossed, FaultKind.FencePathCut)));

    // Drills cut links, too, and so does the trouble that follows a start by hand or a rescue.
    private static bool IsNetworkWhole(RunPlan plan) =>
        !Has(plan, FaultKind.Partition, FaultKind.OneWay, FaultKind.LinkCut, FaultKind.Flap, FaultKind.HostPause)
        && !plan.Operator.Any(step => step.Verb is "drill" or "drill-all" or "start-by-hand" or "rescue");

    private static bool Has(RunPlan plan, params FaultKind[] kinds) => plan.Faults.Any(fault => kinds.Contains(fault.Kind));

    private static IEnumerable<double> Times(Chance chance, double from, double to, double pause)
    {
        for (var at = from + (pause * chance.NextDouble() * 2); at < to; at += pause * chance.NextDouble() * 2)
            yield return Math.Round(at, 3);
    }

    /// <summary>No cluster keeps what it has acknowledged when a majority of its disks is lost: one disk is replaced at most.</summary>
    private static IEnumerable<Fault> Bearable(IEnumerable<Fault> faults)
    {
        var isReplaced = false;
        foreach (var fault in faults)
        {
            if (fault.Kind == FaultKind.DiskReplaced && isReplaced)
                continue;
            isReplaced |= fault.Kind == FaultKind.DiskReplaced;
            yield return fault;
        }
    }

    private static Fault DrawFault(Chance chance, FaultKind kind, double at, ImmutableArray<string> names)
    {
        var order = names.OrderBy(_ => chance.NextBits()).ToImmutableArray();
        var count = kind switch
        {
            FaultKind.Partition => chance.Between(1, Math.Max(1, names.Length / 2)),
            FaultKind.LinkCut or FaultKind.Flap or FaultKind.BmcsCrossed => 2,
            FaultKind.OneWay => chance.Between(1, 2),
            _ => 1,
        };
        var lasts = kind switch
        {
            FaultKind.DaemonCrash or FaultKind.DaemonRestart or FaultKind.RecordsLost => chance.NextDouble() * 10,
            FaultKind.BmcReset => chance.NextDouble(),
            FaultKind.Freeze => chance.Is(0.5) ? chance.NextDouble() * 4 : chance.NextDouble() * 40,
            FaultKind.PowerCut => 1 + (chance.NextDouble() * 90),
            _ => chance.Is(0.5) ? chance.NextDouble() * 8 : chance.NextDouble() * 60,
        };
        return new Fault(kind, at, Math.Round(lasts, 3), order[..count]);
    }

    // What reads off is the other one: that matters most when both are in trouble, and one of the devices works no more.
    private static IEnumerable<Fault> CrossedDevices(Chance chance, double seconds, ImmutableArray<string> names)
    {
        var crossed = DrawFault(chance, FaultKind.BmcsCrossed, 5, names) with { LastsSeconds = seconds };
        yield return crossed;
        var at = 25 + (chance.NextDouble() * seconds / 2);
        foreach (var node in crossed.Nodes)
        {
            yield return DrawFault(chance, chance.Of([FaultKind.Partition, FaultKind.Freeze, FaultKind.PowerCut]), Math.Round(at, 3), names) with { LastsSeconds = 40, Nodes = [node] };
            at += chance.Is(0.5) ? 0 : chance.NextDouble() * 60;
        }

        if (chance.Is(0.5))
            yield return new Fault(FaultKind.BmcDead, Math.Round(at - 2, 3), 60, [chance.Of(crossed.Nodes)]);
    }

    // It matters when the node's daemon answers no more, and its guests live on.
    private static IEnumerable<Fault> ControllerOfStranger(Chance chance, double seconds, ImmutableArray<string> names)
    {
        var wrong = DrawFault(chance, FaultKind.BmcOfStranger, 5, names) with { LastsSeconds = seconds };
        yield return wrong;
        yield return new Fault(chance.Of([FaultKind.DaemonCrash, FaultKind.Freeze]), Math.Round(25 + (chance.NextDouble() * seconds / 4), 3), chance.Between(10, 40), wrong.Nodes);
    }

    private static OperatorStep DrawStep(Chance chance, double at, ImmutableArray<string> names, int vms) => new(
        at, chance.Of(names), chance.Of(["started", "started", "stopped", "disabled", "ignored", "migrate", "migrate", "migrate", "relocate"]),
        string.Create(CultureInfo.InvariantCulture, $"vm:{100 + chance.Between(1, vms)}"), chance.Of(names));

    private static IEnumerable<OperatorStep> StepsByHand(Chance chance, RunPlan plan, ImmutableArray<string> names) =>
        Times(chance, 30, plan.SafetySeconds, chance.Between(5, 30)).Select(at => DrawStep(chance, at, names, plan.Vms) with { Verb = chance.Of(["by-hand", "by-hand", "by-hand-ignored"]) });

    private static IEnumerable<OperatorStep> StartsByHand(Chance chance, RunPlan plan, ImmutableArray<string> names) =>
        Times(chance, 15, plan.SafetySeconds, chance.Between(5, 30)).Select(at => DrawStep(chance, at, names, plan.Vms) with { Verb = chance.Is(0.8) ? "start-by-hand" : "lend-disks" });

    private static IEnumerable<OperatorStep> Drills(Chance chance, RunPlan plan, ImmutableArray<string> names) =>
        Times(chance, 30, plan.SafetySeconds, chance.Between(10, 60)).Select(at => DrawStep(chance, at, names, plan.Vms) with
        {
            Verb = chance.Is(0.7) ? "drill" : "drill-all",
            Resource = DrillWords.Name(chance.Of(Enum.GetValues<DrillKind>())),
        });

    private static IEnumerable<OperatorStep> RareSteps(Chance chance, RunPlan plan, ImmutableArray<string> names)
    {
        // With fewer votes, a single replaced disk can be the majority that no cluster survives the loss of.
        ImmutableArray<string> verbs = plan.Faults.Any(f => f.Kind == FaultKind.DiskReplaced)
            ? ["maintenance", "service", "disarm", "arm", "arm", "remove", "add", "add"]
            : ["no-vote", "vote", "vote", "same-vote", "restore", "maintenance", "service", "disarm", "arm", "arm", "remove", "add", "add"];
        var mix = verbs.Where(_ => chance.Is(0.6)).ToImmutableArray();
        return mix.IsEmpty ? [] : Times(chance, 30, plan.SafetySeconds, chance.Between(5, 40)).Select(at => DrawStep(chance, at, names, plan.Vms) with { Verb = chance.Of(mix) });
    }

    // Everybody is to be back before the end. What the others make of the votes that they once had shows when the node that went on is cut off from them.
    private static RunPlan WithLostMajority(RunPlan plan, Chance chance, ImmutableArray<string> names)
    {
        if (!chance.Is(ShareWithLostMajority) || plan.Faults.Any(f => f.Kind == FaultKind.DiskReplaced))
            return plan;
        var survivor = chance.Of(names);
        var at = Math.Round(25 + (chance.NextDouble() * plan.SafetySeconds / 10), 3);
        var cutAt = Math.Round(plan.SafetySeconds * (0.5 + (chance.NextDouble() * 0.3)), 3);
        return plan with
        {
            Operator = [.. plan.Operator, new OperatorStep(at, survivor, "expected", "")],
            Faults = [.. plan.Faults, new Fault(FaultKind.Partition, cutAt, Math.Round(plan.SafetySeconds * 0.2, 3), [survivor])],
        };
    }

    // One loss of votes is enough for a run. In most, one node has the only vote: then the guests of the others live through the restore.
    private static RunPlan WithRollback(RunPlan plan, Chance chance, ImmutableArray<string> names)
    {
        if (!chance.Is(ShareWithRollback) || Has(plan, FaultKind.DiskReplaced) || plan.Operator.Any(step => step.Verb is "restore" or "expected"))
            return plan;
        var node = chance.Of(names[..plan.Nodes]);
        var backupAt = 20 + (chance.NextDouble() * plan.SafetySeconds * 0.3);
        var backAt = backupAt + (chance.NextDouble() * plan.SafetySeconds * 0.3);
        ImmutableArray<OperatorStep> votes = chance.Is(0.6) ? [new OperatorStep(8, node, "only-vote", "")] : [];
        return plan with { Operator = [.. plan.Operator, .. votes, new OperatorStep(Math.Round(backupAt, 3), node, "backup", ""), new OperatorStep(Math.Round(backAt, 3), node, "roll-back", "")] };
    }

    // Now and then a disk that nobody has had yet; else that of a VM, which may run with it still.
    private static IEnumerable<OperatorStep> DiskSteps(Chance chance, RunPlan plan, ImmutableArray<string> names) =>
        Times(chance, 30, plan.SafetySeconds, chance.Between(3, 20)).Select(at => DrawStep(chance, at, names, plan.Vms) with
        {
            Verb = "disk",
            To = SharedDisks.AnyName(chance, string.Create(CultureInfo.InvariantCulture, $"vm-{100 + chance.Between(1, plan.Vms + 2)}")),
        });
}
