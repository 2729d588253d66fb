using System.Collections.Immutable;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Runs;

namespace AkkaHa.Simulation.Tests.Mutations;

/// <summary>
/// For each known mistake, a fault scenario that exposes it. The events are fixed, and the seed draws their times and
/// nodes. A plan does not depend on the mistake, and must pass without it.
/// </summary>
internal static class MutationPlans
{
    private const double Settled = 20;

    // A hold stops the guests at the end of the lease, and so hides mistakes in what protects those that cannot be held.
    private const string NoHold = ", lease.hold = off";

    public static RunPlan Draw(string mistake, long seed)
    {
        var chance = new Chance(seed, "mutation");
        var hit = Swarm.Node(chance.Between(1, 3));
        var at = Round(Settled + (chance.NextDouble() * 4));
        var plan = new RunPlan { Seed = seed, Nodes = 3, Vms = 4, SafetySeconds = 60, HasBmcs = false, HasWatchdogs = true, DriftPercent = 1 };
        plan = plan with { Configuration = RunPlan.NoGrace };
        return mistake switch
        {
            nameof(Mistakes.NoFencing) => plan with { HasBmcs = true, HasWatchdogs = false, Faults = [new(FaultKind.Freeze, at, 30, [hit])] },
            nameof(Mistakes.OffWithoutReading) => plan with
            {
                HasBmcs = true,
                HasWatchdogs = false,
                Faults = [.. Everywhere(FaultKind.BmcLying, 15, 60), new(FaultKind.Freeze, at, 30, [hit])],
            },
            // The devices of two nodes are crossed, and the daemon of one stalls while its guests keep running.
            nameof(Mistakes.SilentNodeIgnored) => plan with
            {
                Nodes = 5,
                HasBmcs = true,
                HasWatchdogs = false,
                Faults = [new(FaultKind.BmcsCrossed, 5, 90, [hit, Other(hit)]), new(FaultKind.Freeze, at, 40, [hit])],
            },
            // A node's device switches a machine outside the cluster. The node's daemon is dead, and its guests keep
            // running.
            nameof(Mistakes.AnsweringHostIgnored) => plan with
            {
                HasBmcs = true,
                HasWatchdogs = false,
                Faults = [new(FaultKind.BmcOfStranger, 5, 90, [hit]), new(FaultKind.DaemonCrash, at, 40, [hit])],
            },
            nameof(Mistakes.HostWithoutDaemonIgnored) => plan with { HasBmcs = true, Operator = [new(at, Other(hit), "move-without-daemon", chance.Of(Vms(plan)), hit)] },
            nameof(Mistakes.BlockerNotShown) => plan with
            {
                HasWatchdogs = false,
                SafetySeconds = 150,
                Faults = [new(FaultKind.PowerCut, at, 150, [hit])],
            },
            nameof(Mistakes.AttachedDiskIgnored) => plan with { Operator = [new(at, Other(hit), "lend-disks", chance.Of(Vms(plan)), hit)] },
            // The node stalls between a request and its reply, and is partitioned meanwhile. The guests that it runs
            // after the reply cannot be killed.
            nameof(Mistakes.LeaseFromReply) => plan with
            {
                Faults = [new(FaultKind.Delay, 17, 60, [hit]), new(FaultKind.KillsHang, 17, 60, [hit]), new(FaultKind.Freeze, at, 9, [hit]), new(FaultKind.Partition, at + 1, 60, [hit])],
            },
            nameof(Mistakes.LeaseOfMinority) => plan with { Faults = [new(FaultKind.Partition, at, 60, [hit])] },
            nameof(Mistakes.DenialNotHonoured) => plan with { Faults = [new(FaultKind.LinkCut, at, 60, [hit, Other(hit)])] },
            // The lost node is partitioned only from the CRM. It stalls as soon as a lagging voter has granted once
            // more.
            nameof(Mistakes.DenialFromCommit) => plan with
            {
                SafetySeconds = 92,
                Configuration = "timing { heartbeat-interval = 1s, acceptable-pause = 18s, silent-grace = 0s, "
                    + "authority-ttl = 19s, "
                    + "quorum-timeout = 40s }" + NoHold,
                Faults = [new(FaultKind.LinkCut, at, 60, ["crm", "crm+1"]), new(FaultKind.Freeze, Round(at + 30.5 + (chance.NextDouble() * 2.5)), 60, ["crm+1"])],
            },
            nameof(Mistakes.BoundWithoutWatchdog) => plan with { HasWatchdogs = false, Faults = [new(FaultKind.Freeze, at, 60, [hit])] },
            nameof(Mistakes.BoundOfOneWatchdogTime) => plan with
            {
                Configuration = RunPlan.NoGrace + NoHold,
                Faults = [new(FaultKind.Freeze, at, 60, [hit])],
            },
            nameof(Mistakes.FeedingWhileVerifying) => plan with
            {
                Configuration = RunPlan.NoGrace + NoHold,
                Faults = [new(FaultKind.KillsHang, 17, 60, [hit]), new(FaultKind.Partition, at, 60, [hit])],
            },
            // A node is put into maintenance while its daemon is dead. Guests that the next daemon does not know start
            // elsewhere.
            nameof(Mistakes.AdmissionPerDaemonStart) => plan with
            {
                Faults = [new(FaultKind.DaemonCrash, at, 2, [hit])],
                Operator = [new(Round(at + (chance.NextDouble() * 3)), Other(hit), "maintenance", "", hit)],
            },
            // The same, but the next daemon finds none of its predecessor's records.
            nameof(Mistakes.SilenceTakenForGone) => plan with
            {
                Faults = [new(FaultKind.RecordsLost, at, 2, [hit])],
                Operator = [new(Round(at + 2 + (chance.NextDouble() * 3)), Other(hit), "maintenance", "", hit)],
            },
            // An administrator moves each guest manually, bypassing HA.
            nameof(Mistakes.EndTakenForDeath) => plan with
            {
                Operator = [.. Enumerable.Range(0, 8).Select(n => new OperatorStep(at + (n * 4), hit, "by-hand", FormattableString.Invariant($"vm:{101 + (n % 4)}"), Swarm.Node(chance.Between(1, 3))))],
            },
            nameof(Mistakes.MayRunIgnored) => plan with { Faults = [new(FaultKind.Freeze, at, 60, [hit])] },
            // A node gets all guests, and is cut off while the slow ones still start.
            nameof(Mistakes.BrokenStartGoesOn) => plan with
            {
                StartsByCommand = true,
                Vms = 15,
                Faults = [new(FaultKind.Partition, Round(at + 2 + (chance.NextDouble() * 4)), 60, [hit])],
                Operator = [.. Vms(plan with { Vms = 15 }).Select(vm => new OperatorStep(at, Other(hit), "relocate", vm, hit))],
            },
            // A node is ordered to self-fence while its daemon is dead. The next daemon finds the order and the guests.
            nameof(Mistakes.PendingOrderCleared) => plan with
            {
                HasSbd = true,
                Faults = [new(FaultKind.DaemonCrash, at, Round(7 + (chance.NextDouble() * 5)), [hit])],
            },
            nameof(Mistakes.PlacementWithoutRestricted) => plan with { RestrictedVms = 2, Faults = [new(FaultKind.PowerCut, at, 60, ["n1"])] },
            // All guests move back and forth between two nodes, and old orders are delivered again.
            nameof(Mistakes.TokenCheckOff) => plan with
            {
                SafetySeconds = 75,
                Faults = [new(FaultKind.Echo, at, 40, ["crm+1"]), new(FaultKind.Echo, at, 40, ["crm+2"])],
                Operator =
                [
                    .. from n in Enumerable.Range(0, 5)
                       from vm in Vms(plan)
                       select new OperatorStep(at + (n * 8), "crm", "relocate", vm, n % 2 == 0 ? "crm+1" : "crm+2"),
                ],
            },
            // Two votes are removed, each without its node's knowledge. Then those two nodes reach only each other, and
            // the CRM's node has the only vote.
            nameof(Mistakes.StaleConfiguration) => plan with
            {
                SafetySeconds = 80,
                Faults = [new(FaultKind.Partition, at, 15, ["crm+2"]), new(FaultKind.Partition, at + 14.5, 60, ["crm"])],
                Operator = [new(at + 10, "crm", "no-vote", "", "crm+2"), new(at + 14.7, "crm", "no-vote", "", "crm+1")],
            },
            // There are many migrations, and the source never learns that its guest has arrived.
            nameof(Mistakes.DestinationNotPaused) => plan with
            {
                Faults = [.. Everywhere(FaultKind.HandOversBreak, 17, 60)],
                Operator = [.. Enumerable.Range(0, 12).Select(n => new OperatorStep(20 + (n * 3), "n1", "migrate", chance.Of(Vms(plan)), chance.Of(Nodes)))],
            },
            // Many guests leave one node at once while its daemon stalls. Some have arrived but resumed at the source,
            // and no node can report that.
            nameof(Mistakes.DeadSourceTakenForGone) => plan with
            {
                Vms = 30,
                Faults = [.. Everywhere(FaultKind.HandOversBreak, 17, 60), new(FaultKind.Freeze, Round(at + 1 + (chance.NextDouble() * 3)), 60, [hit])],
                Operator = [.. Vms(plan with { Vms = 30 }).Select(vm => new OperatorStep(at, Other(hit), "migrate", vm, Other(hit)))],
            },
            // Two of three nodes lose power, and the third continues without their votes. They return, and reach only
            // each other.
            nameof(Mistakes.NewVotersForgotten) => plan with
            {
                SafetySeconds = 180,
                Faults = [new(FaultKind.Partition, 110 + at, 60, [hit])],
                Operator = [new(at, hit, "expected", "")],
            },
            // One voter has all entries and dies, the second was absent meanwhile, and the third returns with an empty
            // disk.
            nameof(Mistakes.AmnesiacVoter) => plan with
            {
                SafetySeconds = 80,
                Faults = [new(FaultKind.Partition, at, 14, ["n3"]), new(FaultKind.PowerCut, at + 13, 60, ["n1"]), new(FaultKind.DiskReplaced, at + 13.2, 1, ["n2"])],
                Operator = [.. Toggles(plan, at + 7, 5)],
            },
            // One node is off while others lead. Then all lose power, and that node leads first, knowing only an old
            // epoch.
            nameof(Mistakes.OldEpochAccepted) => plan with
            {
                SafetySeconds = 75,
                Faults =
                [
                    new(FaultKind.PowerCut, at, 26, ["n1"]), new(FaultKind.DaemonCrash, at + 8, 1, ["crm"]), new(FaultKind.DaemonCrash, at + 16, 1, ["crm"]),
                    new(FaultKind.PowerCut, at + 25, 1, ["n2"]), new(FaultKind.PowerCut, at + 25, 1, ["n3"]),
                ],
            },
            // The CRM and one follower have slow disks when the CRM dies, so only the other follower has its last
            // entries.
            nameof(Mistakes.OldEpochCommittedByCounting) => plan with
            {
                EntriesPerMessage = 1,
                Faults = [new(FaultKind.DiskSlow, at, 20, ["crm"]), new(FaultKind.DiskSlow, at, 20, ["crm+1"]), new(FaultKind.PowerCut, at + 4, 20, ["crm"])],
                Operator = [.. Toggles(plan, at, 5)],
            },
            // A running VM gets a new disk. Another VM gets the old disk under another name, and is restarted.
            nameof(Mistakes.DiskOfAnyone) or nameof(Mistakes.RunningDisksForgotten) => plan with
            {
                Operator =
                [
                    new(at, "crm", "disk", "vm:101", SharedDisks.Name("vm-109")), new(at + 2, "crm", "disk", "vm:102", SharedDisks.AnyName(chance, "vm-101")),
                    new(at + 3, "crm", "stopped", "vm:102"), new(at + 15, "crm", "started", "vm:102"),
                ],
            },
            _ => plan,
        };
    }

    private static ImmutableArray<string> Nodes { get; } = ["n1", "n2", "n3"];

    private static ImmutableArray<string> Vms(RunPlan plan) => [.. Enumerable.Range(101, plan.Vms).Select(n => FormattableString.Invariant($"vm:{n}"))];

    /// <summary>A command through the CRM's node every fifth of a second.</summary>
    private static IEnumerable<OperatorStep> Toggles(RunPlan plan, double begin, double lasts) =>
        from n in Enumerable.Range(0, (int)(lasts * 5))
        select new OperatorStep(Round(begin + (n * 0.2)), "crm", n % 2 == 0 ? "ignored" : "started", Vms(plan)[n / 2 % plan.Vms]);

    private static IEnumerable<Fault> Everywhere(FaultKind kind, double at, double lasts) => Nodes.Select(n => new Fault(kind, at, lasts, [n]));

    private static string Other(string node) => node == "n1" ? "n2" : "n1";

    private static double Round(double seconds) => Math.Round(seconds, 3);
}
