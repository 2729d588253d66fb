using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Faults;

namespace AkkaHa.Simulation.Runs;

/// <summary>The options shared by the runs of a swarm. Each seed draws its own value for those that are null.</summary>
public sealed record SwarmOptions
{
    /// <summary>The number of nodes.</summary>
    public int? Nodes { get; init; }

    /// <summary>The number of VMs.</summary>
    public int? Vms { get; init; }

    /// <summary>Whether some runs also change the configuration and the set of nodes.</summary>
    public bool ChangesConfig { get; init; }

    /// <summary>Whether some runs also use rolling maintenance and rebalancing.</summary>
    public bool Maintains { get; init; }

    /// <summary>Whether some runs also have partial failures, and all wait for their problems to clear.</summary>
    public bool Degrades { get; init; }

    /// <summary>Whether some runs also have priorities, admission control, new guests and cluster shutdowns.</summary>
    public bool Automates { get; init; }

    /// <summary>Whether some runs also have backups, snapshots and saved guests.</summary>
    public bool HasRoutineWork { get; init; }

    /// <summary>Whether some runs also move a disk between guests, or add a guest while a host is off.</summary>
    public bool HasLeftovers { get; init; }

    /// <summary>Whether in some runs a host mounts an old copy of the shared storage.</summary>
    public bool HasOldShares { get; init; }

    /// <summary>Whether in some runs the only switch reboots, or a host loses its cables or its heartbeat.</summary>
    public bool HasSwitchOutages { get; init; }

    /// <summary>Whether in some runs an operator stops daemons for minutes.</summary>
    public bool HasOrderlyStops { get; init; }

    /// <summary>Whether the nodes check their journals, and some runs damage them.</summary>
    public bool DamagesJournals { get; init; }

    /// <inheritdoc cref="RunPlan.ChecksStandbys" />
    public bool ChecksStandbys { get; init; }

    /// <summary>The share of the runs whose nodes have zones, which fail and are cut off from each other.</summary>
    public double ShareWithZones { get; init; }

    /// <summary>Whether some runs end with a failure that tests the verdicts.</summary>
    public bool HasLastFailures { get; init; }

    /// <summary>Whether some runs also have a container on a replicated local disk.</summary>
    public bool HasReplicas { get; init; }

    /// <summary>Whether some runs have no failure at all, only routine work and random settings.</summary>
    public bool HasQuietDays { get; init; }

    /// <summary>Whether the only faults of some runs are network gaps.</summary>
    public bool HasGapDays { get; init; }

    /// <summary>Whether some runs have no operator at all.</summary>
    public bool HasUnattendedDays { get; init; }

    /// <summary>How long faults happen.</summary>
    public double SafetySeconds { get; init; } = 300;

    /// <summary>The kinds of faults to draw from; all if empty.</summary>
    public ImmutableArray<FaultKind> Faults { get; init; } = [];
}

/// <summary>
/// Generates a plan from a seed. Each seed has its own mix of faults, because a run with a little of everything rarely
/// reaches the states that two kinds alone lead to.
/// </summary>
public static class Swarm
{
    // A large cluster takes as long as a hundred small ones, which find nearly all bugs too.
    private const double ShareOfLarge = 0.001;
    private const int LargeNodes = 31;
    private const int LargeVmsFor = 5;

    // Most seeds omit rare commands: a disarmed cluster recovers nothing, which hides the effects of faults.
    private const double ShareWithRareSteps = 0.25;

    // An operator then continues with fewer votes.
    private const double ShareWithLostMajority = 0.2;

    // An operator rolls the whole cluster back to a backup.
    private const double ShareWithRollback = 0.2;

    // Among the runs with a restore.
    private const double ShareWithDisarmedRestores = 0.3;

    // Swapped cables or a copied device address. The mistake persists, and matters when a node is lost.
    private const double ShareWithCrossedDevices = 0.1;

    // Among the runs without cut links: a node is configured with the BMC of a machine outside the cluster.
    private const double ShareWithForeignBmcs = 0.3;

    // Guests behave as with libvirt.
    private const double ShareWithEarlyExits = 0.25;

    private const double ShareWithSlowGuests = 0.2;
    private const double ShareWithNfs = 0.25;
    private const double ShareWithCeph = 0.25;
    private const double ShareWithHeartbeatLun = 0.3;
    private const double ShareWithEventLogs = 0.3;

    // Operators migrate or start guests with the hypervisor's own tools.
    private const double ShareWithManualMoves = 0.25;

    private const double ShareWithManualStarts = 0.25;

    // An operator repairs a guest's disk with a rescue system.
    private const double ShareWithRescue = 0.15;

    // Drills run while other faults happen.
    private const double ShareWithDrills = 0.25;

    // Commands start the guests, as with OCF agents.
    private const double ShareWithCommands = 0.15;

    // A hung hypervisor daemon, or a slow agent.
    private const double ShareWithSilentHypervisors = 0.15;

    // One node loses its network to the BMCs.
    private const double ShareWithCutFencePaths = 0.15;

    private static readonly ImmutableArray<FaultKind> All =
    [
        .. Enum.GetValues<FaultKind>().Where(kind => kind is not (
            FaultKind.BmcsCrossed or FaultKind.HypervisorSilent or FaultKind.FencePathCut or FaultKind.BmcOfStranger))
            .Except([.. PartialFailures.Kinds, FaultKind.OldShare, FaultKind.CableOut, FaultKind.DaemonStop])
            .Except([.. LostHeartbeats.Kinds, FaultKind.HypervisorBroken, FaultKind.ZoneLoss])
            .Except(DamagedJournals.Kinds),
    ];

    /// <summary>The plan of a seed.</summary>
    public static RunPlan Draw(long seed, SwarmOptions options)
    {
        if (options.DamagesJournals)
            return DamagedJournals.AddTo(Draw(seed, options with { DamagesJournals = false }), options);
        if (options.ChecksStandbys)
            return Draw(seed, options with { ChecksStandbys = false }) with { ChecksStandbys = true };
        var isUnconstrained = options is { Nodes: null, Vms: null, Faults.IsEmpty: true };
        if (options.HasQuietDays && isUnconstrained && new Chance(seed, "is quiet").Is(QuietDays.ShareOfSeeds))
            return QuietDays.Draw(seed);
        if (options.HasGapDays && isUnconstrained && new Chance(seed, "has only gaps").Is(NetworkGaps.ShareOfSeeds))
            return NetworkGaps.Draw(seed);
        var isUnattended = new Chance(seed, "is unattended").Is(UnattendedDays.ShareOfSeeds);
        if (options.HasUnattendedDays && isUnconstrained && isUnattended)
            return UnattendedDays.Draw(seed);
        if (options is { ShareWithZones: > 0, Faults.IsEmpty: true })
            return ZoneFaults.AddTo(Draw(seed, options with { ShareWithZones = 0 }), options.ShareWithZones);
        if (options is { HasLastFailures: true, Faults.IsEmpty: true })
            return LastFailure.AddTo(Draw(seed, options with { HasLastFailures = false }));
        if (options is { HasOrderlyStops: true, Faults.IsEmpty: true })
            return OrderlyStops.AddTo(Draw(seed, options with { HasOrderlyStops = false }));
        if (options is { HasSwitchOutages: true, Faults.IsEmpty: true })
            return LostHeartbeats.AddTo(SwitchOutages.AddTo(Draw(seed, options with { HasSwitchOutages = false })));
        if (options is { HasReplicas: true, Faults.IsEmpty: true, Vms: null })
            return ReplicaSteps.AddTo(Draw(seed, options with { HasReplicas = false }));
        if (options is { HasOldShares: true, Faults.IsEmpty: true })
            return OldShares.AddTo(Draw(seed, options with { HasOldShares = false }));
        if (options.HasLeftovers)
            return LeftoverSteps.AddTo(Draw(seed, options with { HasLeftovers = false }));
        if (options.HasRoutineWork)
            return RoutineWork.AddTo(Draw(seed, options with { HasRoutineWork = false }));
        if (options.Automates)
            return AutomationSteps.AddTo(Draw(seed, options with { Automates = false }));
        if (options.Degrades)
            return PartialFailures.AddTo(Draw(seed, options with { Degrades = false }), options);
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
            SourcesEndEarly = new Chance(seed, "sources that end early").Is(ShareWithEarlyExits),
            HasSlowGuests = new Chance(seed, "slow guests").Is(ShareWithSlowGuests),
            HasNfs = new Chance(seed, "nfs").Is(ShareWithNfs),
            HasCeph = new Chance(seed, "ceph").Is(ShareWithCeph),
            HasHeartbeatLun = new Chance(seed, "heartbeat LUN").Is(ShareWithHeartbeatLun),
            HasEventLogs = new Chance(seed, "event logs").Is(ShareWithEventLogs),
            StartsByCommand = new Chance(seed, "starts by command").Is(ShareWithCommands),
            RestoresDisarmed = new Chance(seed, "disarmed restores").Is(ShareWithDisarmedRestores),
            DriftPercent = chance.Is(0.5) ? 1 : 0,
            RepairSeconds = chance.Between(10, 90),
            Configuration = chance.Is(0.25)
                ? "timing { heartbeat-interval = 300ms, acceptable-pause = 1200ms, stable-after = 1s, "
                    + "silent-grace = 0s, gossip-interval = 100ms, authority-ttl = 1200ms, freeze-tolerance = 500ms }"
                : seed % 3 == 0 ? RunPlan.NoGrace
                : seed % 3 == 1 ? RunPlan.DefaultTolerance : "",
            Faults = [.. Survivable(Times(chance, 5, options.SafetySeconds, pause)
                .Select(at => DrawFault(chance, chance.Of(mix), at, names)))],
            Operator = [.. Times(chance, 30, options.SafetySeconds, chance.Between(5, 60))
                .Select(at => DrawStep(chance, at, names, vms))],
        };
        var crossed = new Chance(seed, "crossed devices");
        if (plan.HasBmcs && options.Faults.IsEmpty && crossed.Is(ShareWithCrossedDevices))
            plan = plan with { Faults = [.. CrossedDevices(crossed, options.SafetySeconds, names), .. plan.Faults] };
        var silent = new Chance(seed, "silent hypervisors");
        if (options.Faults.IsEmpty && silent.Is(ShareWithSilentHypervisors))
        {
            var faults = Times(silent, 20, options.SafetySeconds, silent.Between(10, 60))
                .Select(at => DrawFault(silent, FaultKind.HypervisorSilent, at, names));
            plan = plan with { Faults = [.. plan.Faults, .. faults] };
        }

        var fencePaths = new Chance(seed, "fence paths");
        if (plan.HasBmcs && options.Faults.IsEmpty && fencePaths.Is(ShareWithCutFencePaths))
        {
            var faults = Times(fencePaths, 20, options.SafetySeconds, fencePaths.Between(20, 60))
                .Select(at => DrawFault(fencePaths, FaultKind.FencePathCut, at, names));
            plan = plan with { Faults = [.. plan.Faults, .. faults] };
        }

        var rare = new Chance(seed, "rare steps");
        if (rare.Is(ShareWithRareSteps))
            plan = plan with { Operator = [.. plan.Operator, .. RareSteps(rare, plan, names)] };
        var manual = new Chance(seed, "steps by hand");
        if (manual.Is(ShareWithManualMoves))
            plan = plan with { Operator = [.. plan.Operator, .. ManualMoves(manual, plan, names)] };
        var drills = new Chance(seed, "drills");
        if (drills.Is(ShareWithDrills))
            plan = plan with { Operator = [.. plan.Operator, .. Drills(drills, plan, names)] };
        var disks = new Chance(seed, "disks");
        // A restored backup does not know of the disks that were reassigned since.
        if (disks.Is(ShareWithRareSteps) && plan.Operator.All(step => step.Verb != "restore"))
            plan = plan with { Operator = [.. plan.Operator, .. DiskSteps(disks, plan, names)] };
        var starts = new Chance(seed, "starts by hand");
        // Nobody starts a guest manually after reassigning its disk. A long-silent hypervisor cannot report a manual
        // start.
        var reassignsDisks = plan.Operator.Any(step => step.Verb == "disk");
        if (starts.Is(ShareWithManualStarts) && !reassignsDisks && !Has(plan, FaultKind.HypervisorSilent))
            plan = plan with { Operator = [.. plan.Operator, .. ManualStarts(starts, plan, names)] };
        var rescue = new Chance(seed, "rescue system");
        if (options.Faults.IsEmpty && rescue.Is(ShareWithRescue) && !reassignsDisks)
        {
            var at = Math.Round(15 + (rescue.NextDouble() * plan.SafetySeconds * 0.3), 3);
            var step = DrawStep(rescue, at, names, vms) with { Verb = "rescue" };
            plan = plan with { Operator = [.. plan.Operator, step] };
        }

        plan = WithLostMajority(plan, new Chance(seed, "lost majority"), names);
        plan = WithRollback(plan, new Chance(seed, "rolled back"), names);
        var foreignBmc = new Chance(seed, "controller of a stranger");
        // Only the host's own answer reveals that the BMC that reads off belongs to another machine.
        if (plan.HasBmcs && options.Faults.IsEmpty && IsNetworkIntact(plan) && foreignBmc.Is(ShareWithForeignBmcs))
            plan = plan with { Faults = [.. plan.Faults, .. ForeignBmcFaults(foreignBmc, options.SafetySeconds, names)] };
        var button = new Chance(seed, "switched on by hand");
        if (!button.Is(ShareWithManualStarts) || !options.Faults.IsEmpty || reassignsDisks || !ShowsPowerReturn(plan))
            return plan with { HasManualTools = NeedsManualTools(plan) || new Chance(seed, "manual tools").Is(0.3) };
        var switchedOn = DrawStep(button, Math.Round(plan.SafetySeconds * (0.4 + (button.NextDouble() * 0.3)), 3), names, vms);
        var verb = button.Of(["start-without-daemon", "start-after-shutdown"]);
        // A prompt failover does not wait for such a host, so the migration's source must not fail.
        var sparesNodes = IsNetworkIntact(plan) && plan.Faults.All(
            fault => fault.Kind is >= FaultKind.BmcSlow and <= FaultKind.BmcReset or FaultKind.GuestCrash);
        var isMoved = sparesNodes && button.Is(0.5);
        return plan with { Operator = [.. plan.Operator, switchedOn with { Verb = isMoved ? "move-without-daemon" : verb }] };
    }

    /// <summary>The name of a run's node, numbered from 1.</summary>
    public static string Node(int number) => string.Create(CultureInfo.InvariantCulture, $"n{number}");

    private static bool NeedsManualTools(RunPlan plan) => plan.StartsByCommand || plan.SourcesEndEarly
        || plan.Operator.Any(step =>
            step.Verb is "by-hand" or "by-hand-ignored" or "start-by-hand" or "lend-disks" or "rescue");

    // Only the network or a host's own working BMC can show that the host is on again.
    private static bool ShowsPowerReturn(RunPlan plan) =>
        !Has(plan, FaultKind.HypervisorSilent) && (IsNetworkIntact(plan) || HasReliableBmcs(plan));

    private static bool HasReliableBmcs(RunPlan plan) => plan.HasBmcs && !Has(
        plan, FaultKind.BmcDead, FaultKind.BmcSlow, FaultKind.BmcLate, FaultKind.BmcReset, FaultKind.BmcsCrossed,
        FaultKind.FencePathCut);

    // Drills cut links too, as do the faults that follow a manual start or a rescue.
    private static bool IsNetworkIntact(RunPlan plan) =>
        !Has(plan, FaultKind.Partition, FaultKind.OneWay, FaultKind.LinkCut, FaultKind.Flap, FaultKind.HostPause)
        && !plan.Operator.Any(step => step.Verb is "drill" or "drill-all" or "start-by-hand" or "rescue");

    private static bool Has(RunPlan plan, params FaultKind[] kinds) => plan.Faults.Any(fault => kinds.Contains(fault.Kind));

    private static IEnumerable<double> Times(Chance chance, double from, double to, double pause)
    {
        for (var at = from + (pause * chance.NextDouble() * 2); at < to; at += pause * chance.NextDouble() * 2)
            yield return Math.Round(at, 3);
    }

    /// <summary>
    /// Keeps at most one disk replacement, because no cluster survives losing a majority of its disks.
    /// </summary>
    private static IEnumerable<Fault> Survivable(IEnumerable<Fault> faults)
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

    // Each device reads the other machine. That matters most when both nodes fail, and one of the devices is dead.
    private static IEnumerable<Fault> CrossedDevices(Chance chance, double seconds, ImmutableArray<string> names)
    {
        var crossed = DrawFault(chance, FaultKind.BmcsCrossed, 5, names) with { LastsSeconds = seconds };
        yield return crossed;
        var at = 25 + (chance.NextDouble() * seconds / 2);
        foreach (var node in crossed.Nodes)
        {
            var kind = chance.Of([FaultKind.Partition, FaultKind.Freeze, FaultKind.PowerCut]);
            yield return DrawFault(chance, kind, Math.Round(at, 3), names) with { LastsSeconds = 40, Nodes = [node] };
            at += chance.Is(0.5) ? 0 : chance.NextDouble() * 60;
        }

        if (chance.Is(0.5))
            yield return new Fault(FaultKind.BmcDead, Math.Round(at - 2, 3), 60, [chance.Of(crossed.Nodes)]);
    }

    // The wrong BMC matters when the node's daemon goes silent while its guests keep running.
    private static IEnumerable<Fault> ForeignBmcFaults(Chance chance, double seconds, ImmutableArray<string> names)
    {
        var wrong = DrawFault(chance, FaultKind.BmcOfStranger, 5, names) with { LastsSeconds = seconds };
        yield return wrong;
        yield return new Fault(
            chance.Of([FaultKind.DaemonCrash, FaultKind.Freeze]),
            Math.Round(25 + (chance.NextDouble() * seconds / 4), 3), chance.Between(10, 40), wrong.Nodes);
    }

    private static OperatorStep DrawStep(Chance chance, double at, ImmutableArray<string> names, int vms) => new(
        at, chance.Of(names),
        chance.Of(["started", "started", "stopped", "disabled", "ignored", "migrate", "migrate", "migrate", "relocate"]),
        string.Create(CultureInfo.InvariantCulture, $"vm:{100 + chance.Between(1, vms)}"), chance.Of(names));

    private static IEnumerable<OperatorStep> ManualMoves(Chance chance, RunPlan plan, ImmutableArray<string> names) =>
        Times(chance, 30, plan.SafetySeconds, chance.Between(5, 30)).Select(at =>
            DrawStep(chance, at, names, plan.Vms) with { Verb = chance.Of(["by-hand", "by-hand", "by-hand-ignored"]) });

    private static IEnumerable<OperatorStep> ManualStarts(Chance chance, RunPlan plan, ImmutableArray<string> names) =>
        Times(chance, 15, plan.SafetySeconds, chance.Between(5, 30)).Select(at =>
            DrawStep(chance, at, names, plan.Vms) with { Verb = chance.Is(0.8) ? "start-by-hand" : "lend-disks" });

    private static IEnumerable<OperatorStep> Drills(Chance chance, RunPlan plan, ImmutableArray<string> names) =>
        Times(chance, 30, plan.SafetySeconds, chance.Between(10, 60)).Select(at => DrawStep(chance, at, names, plan.Vms) with
        {
            Verb = chance.Is(0.7) ? "drill" : "drill-all",
            Resource = DrillTexts.Name(chance.Of(Enum.GetValues<DrillKind>())),
        });

    private static IEnumerable<OperatorStep> RareSteps(Chance chance, RunPlan plan, ImmutableArray<string> names)
    {
        ImmutableArray<string> common = ["maintenance", "service", "disarm", "arm", "arm", "remove", "add", "add"];
        // With fewer votes, the one replaced disk could be a majority, and no cluster survives losing that.
        ImmutableArray<string> verbs = Has(plan, FaultKind.DiskReplaced)
            ? common
            : ["no-vote", "vote", "vote", "same-vote", "restore", .. common];
        var mix = verbs.Where(_ => chance.Is(0.6)).ToImmutableArray();
        return mix.IsEmpty ? [] : Times(chance, 30, plan.SafetySeconds, chance.Between(5, 40))
            .Select(at => DrawStep(chance, at, names, plan.Vms) with { Verb = chance.Of(mix) });
    }

    // The loss comes early, so that all nodes return in time. A later partition of the survivor shows whether the
    // others still use their old votes.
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

    // One loss of votes per run is enough. Usually one node has the only vote, so the others' guests survive the
    // restore.
    private static RunPlan WithRollback(RunPlan plan, Chance chance, ImmutableArray<string> names)
    {
        var losesVotes = Has(plan, FaultKind.DiskReplaced)
            || plan.Operator.Any(step => step.Verb is "restore" or "expected");
        if (!chance.Is(ShareWithRollback) || losesVotes)
            return plan;
        var node = chance.Of(names[..plan.Nodes]);
        var backupAt = 20 + (chance.NextDouble() * plan.SafetySeconds * 0.3);
        var backAt = backupAt + (chance.NextDouble() * plan.SafetySeconds * 0.3);
        ImmutableArray<OperatorStep> votes = chance.Is(0.6) ? [new OperatorStep(8, node, "only-vote", "")] : [];
        var backup = new OperatorStep(Math.Round(backupAt, 3), node, "backup", "");
        var rollBack = new OperatorStep(Math.Round(backAt, 3), node, "roll-back", "");
        return plan with { Operator = [.. plan.Operator, .. votes, backup, rollBack] };
    }

    // The new disk is sometimes unused, and otherwise that of a VM that may still be running with it.
    private static IEnumerable<OperatorStep> DiskSteps(Chance chance, RunPlan plan, ImmutableArray<string> names) =>
        Times(chance, 30, plan.SafetySeconds, chance.Between(3, 20)).Select(at => DrawStep(chance, at, names, plan.Vms) with
        {
            Verb = "disk",
            To = SharedDisks.AnyName(
                chance, string.Create(CultureInfo.InvariantCulture, $"vm-{100 + chance.Between(1, plan.Vms + 2)}")),
        });
}
