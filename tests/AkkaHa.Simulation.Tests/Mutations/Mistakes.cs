using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using AkkaHa.Cluster.Crm;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.Lrm;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Decisions.Starts;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Log;
using AkkaHa.Core.Log.Leading;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Core.State;
using AkkaHa.Core.State.MayRun;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Host;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.Mutations;

/// <summary>
/// Mistakes that the simulation must find. Each class names the rule that it breaks, and <see cref="Mistake"/> puts
/// it into effect. <see cref="PatchAttribute"/> explains the names of methods and parameters.
/// </summary>
internal static class Mistakes
{
    /// <summary>A lost node counts as dead without being fenced.</summary>
    [Patch(typeof(FenceOperation), nameof(FenceOperation.Proceed))]
    public static class NoFencing
    {
        public static void Postfix(ref (FenceOperation, ImmutableList<FenceStep>) __result)
        {
            if (__result.Item2.OfType<FenceStep.Switch>().FirstOrDefault() is { } due)
                __result = TakeForDead(__result.Item1, due.Level);
        }
    }

    /// <summary>A device's claim that a node is off is accepted without reading the state back.</summary>
    [Patch(typeof(FenceOperation), nameof(FenceOperation.Switched))]
    public static class OffWithoutReading
    {
        public static void Postfix(FenceOperation __instance, int level, ref (FenceOperation, ImmutableList<FenceStep>) __result) => __result = TakeForDead(__instance, level);
    }

    /// <summary>
    /// A device's claim that a node is off is accepted although another node fell silent at the switch.
    /// </summary>
    public static class SilentNodeIgnored
    {
        [Patch(typeof(Orders), "Observers")]
        [Postfix]
        public static void Online(ref ImmutableSortedSet<NodeName> __result) => __result = [];

        // A node that is in fact still on is usually also heard.
        [Patch(typeof(FenceActor), "CurrentView")]
        [Postfix]
        public static void Unheard(ref FenceView __result) => __result = __result with { IsTargetReachable = false };

        [Patch(typeof(HostAnswers), nameof(HostAnswers.Reading))]
        [Prefix]
        public static void Unasked(ref bool answers) => answers = false;

        [Patch(typeof(FenceOperation), nameof(FenceOperation.Begin))]
        [Prefix]
        public static void Unlogged(ref IEnumerable<NodeName> configured) => configured = [];
    }

    /// <summary>A replica follows an epoch below the one that it promised.</summary>
    [Patch(typeof(Replica), "IsBelowPromise")]
    public static class OldEpochAccepted
    {
        public static void Postfix(ref bool __result) => __result = false;
    }

    /// <summary>A CRM orders what it has proposed, before that is committed.</summary>
    public static class EffectBeforeCommit
    {
        private static ClusterState _projected = ClusterState.Empty;

        [Patch(typeof(CrmActor), "CarryOut")]
        [Prefix]
        public static void Remember(CrmLog ____log) => _projected = ____log.Projected;

        [Patch(typeof(Orders), nameof(Orders.Outstanding))]
        [Prefix]
        public static void Order(ref ClusterState committed) => committed = _projected;
    }

    /// <summary>An LRM executes every order, however old.</summary>
    [Patch(typeof(Order), nameof(Order.IsAbove))]
    public static class TokenCheckOff
    {
        public static void Postfix(ref bool __result) => __result = true;
    }

    /// <summary>A node that hears nobody forms a cluster.</summary>
    [Patch(typeof(Formation), "Needed")]
    public static class LoneCluster
    {
        public static void Postfix(ref int __result) => __result = 1;
    }

    /// <summary>A guest that exited for an unknown reason is restarted without querying the other nodes.</summary>
    public static class EndTakenForDeath
    {
        [Patch(typeof(StartCheck), nameof(StartCheck.BeforeStart))]
        [Postfix]
        public static void AskNobody(ref IEnumerable<StartBlocker> __result) => __result = [];

        [Patch(
            typeof(Releases), nameof(Releases.Apply), typeof(ClusterState), typeof(LogEntry), typeof(ReleaseGuest))]
        [Prefix]
        public static void SkipOwner(ref ReleaseGuest command) => command = command with { AwaitsWrites = false };

        [Patch(typeof(MayRunTransitions), nameof(MayRunTransitions.Exited))]
        [Prefix]
        public static bool Forget(ClusterState state, ResourceRecord resource, Boot boot, ref ResourceRecord __result)
        {
            __result = MayRunTransitions.Settle(state, resource.Evidence.Released(boot));
            return false;
        }
    }

    /// <summary>The guests that a lost node may still run are started elsewhere at once.</summary>
    [Patch(typeof(MayRunTransitions), nameof(MayRunTransitions.AwaitProof))]
    public static class MayRunIgnored
    {
        public static bool Prefix(ClusterState state, LogEntry entry, Boot boot, ref ClusterState __result)
        {
            __result = Releases.ReleaseBoots(state, entry, b => b == boot);
            return false;
        }
    }

    /// <summary>A CRM treats an entry of an older epoch as committed because a majority has it.</summary>
    [Patch(typeof(Replication), "IsOwn")]
    public static class OldEpochCommittedByCounting
    {
        public static void Postfix(ref bool __result) => __result = true;
    }

    /// <summary>A returning node learns that it has lost its vote, and does not persist that.</summary>
    [Patch(typeof(Replica), nameof(Replica.Hear))]
    public static class NewVotersForgotten
    {
        public static bool Prefix(Replica __instance, ref ReplicaStep __result)
        {
            __result = new ReplicaStep(__instance, [], []);
            return false;
        }
    }

    /// <summary>A replica is identified by its node alone, so one that lost its log keeps voting.</summary>
    public static class AmnesiacVoter
    {
        [Patch(typeof(Replica), nameof(Replica.Start))]
        [Prefix]
        public static void HaveTheIdOfTheNode(Replica __instance, ref Guid newReplica) => newReplica = new Guid(__instance.Node.Value[^1], 0, 0, new byte[8]);

        [Patch(typeof(Replica), nameof(Replica.StartCounter))]
        [Postfix]
        public static void HaveStartedOftenEnough(ref long __result) => __result = long.MaxValue;

        [Patch(typeof(Election), "FindRolledBack")]
        [Prefix]
        public static bool FindNobody() => false;
    }

    /// <summary>Placement ignores restricted groups.</summary>
    [Patch(typeof(PlacementRound), "CheckOwn")]
    public static class PlacementWithoutRestricted
    {
        public static void Prefix(ref ResourceGroup? group) => group = null;
    }

    /// <summary>
    /// A daemon start is treated as a new boot: the previous daemon's guests count as dead, and are not searched for.
    /// </summary>
    public static class AdmissionPerDaemonStart
    {
        [Prefix]
        [Patch(typeof(SurvivorScan), nameof(SurvivorScan.OnListed))]
        public static void Forget(ref IReadOnlyList<RunningGuest> guests) => guests = [];

        // Otherwise it would find them again a moment later.
        [Prefix]
        [Patch(typeof(LrmActor), "Scan")]
        public static bool LookNoMore() => false;

        [Postfix]
        [Patch(typeof(GuestSearch), nameof(GuestSearch.Missing))]
        public static void AskNobody(ref IEnumerable<ResourceRecord> __result) => __result = [];

        [Postfix]
        [Patch(typeof(StartCheck), nameof(StartCheck.BeforeStart))]
        public static void StartUnasked(ref IEnumerable<StartBlocker> __result) => __result = [];
    }

    /// <summary>
    /// A guest that is missing from a new session's first report counts as gone. The node does not scan for it either,
    /// which would hide that.
    /// </summary>
    public static class SilenceTakenForGone
    {
        [Patch(typeof(GuestSearch), nameof(GuestSearch.Missing))]
        [Postfix]
        public static void MissNothing(ref IEnumerable<ResourceRecord> __result) => __result = [];

        [Patch(typeof(GuestScanner), nameof(GuestScanner.FindUnmanagedAsync))]
        [Prefix]
        public static bool ScanNothing(ref Task<IReadOnlyList<RunningGuest>> __result)
        {
            __result = Task.FromResult<IReadOnlyList<RunningGuest>>([]);
            return false;
        }
    }

    /// <summary>A lease is counted from the voters' answer, not from the sending of the request.</summary>
    [Patch(typeof(LeaseGuard), nameof(LeaseGuard.HoldAsync), typeof(TimeSpan), typeof(Configuration))]
    public static class LeaseFromReply
    {
        public static void Prefix(LeaseGuard __instance, Func<TimeSpan> ____bootTime, ref TimeSpan until) =>
            until = ____bootTime() + __instance.Terms.NodeTtl;
    }

    /// <summary>One voter's grant makes a lease.</summary>
    [Patch(typeof(LeaseHolder), "Counted")]
    public static class LeaseOfMinority
    {
        public static void Postfix(ImmutableArray<LeaseAnswer> answers, ref ImmutableList<LeaseAnswer> __result) => __result = [.. answers.Where(a => a.IsGranted)];
    }

    /// <summary>
    /// A lease is counted under an older configuration although a voter reports a newer one, and non-voters do not
    /// persist that either.
    /// </summary>
    public static class StaleConfiguration
    {
        [Patch(typeof(Replica), nameof(Replica.Hear))]
        [Prefix]
        public static bool KeepNothing(Replica __instance, ref ReplicaStep __result) => NewVotersForgotten.Prefix(__instance, ref __result);

        [Patch(typeof(LeaseHolder), "Counted")]
        [Postfix]
        public static void CountByTheOldest(ImmutableArray<LeaseAnswer> answers, ref ImmutableList<LeaseAnswer> __result)
        {
            var oldest = answers.Select(a => a.Configuration).OfType<Configuration>().MinBy(c => c.Version);
            var grants = answers.Where(a => a.IsGranted && oldest is not null && a.From.VotesIn(oldest)).ToImmutableList();
            __result = oldest?.IsMajority(grants.Select(a => a.From.Node)) == true ? grants : [];
        }
    }

    /// <summary>A voter grants to a boot that its log denies, as if the denial alone had ended its leases.</summary>
    [Patch(typeof(GrantLedger), nameof(GrantLedger.Ask), typeof(LeaseRequest), typeof(TimeSpan))]
    public static class DenialNotHonoured
    {
        public static bool Prefix(GrantLedger __instance, LeaseRequest request, TimeSpan now, ref (GrantLedger, LeaseAnswer) __result) =>
            !GrantsThoughDenied(__instance, request, now, (_, _) => true, ref __result);
    }

    /// <summary>The same, until the voter knows the denial as committed.</summary>
    [Patch(typeof(GrantLedger), nameof(GrantLedger.Ask), typeof(LeaseRequest), typeof(TimeSpan))]
    public static class DenialFromCommit
    {
        public static bool Prefix(GrantLedger __instance, LeaseRequest request, TimeSpan now, ref (GrantLedger, LeaseAnswer) __result) =>
            !GrantsThoughDenied(__instance, request, now, (roll, denial) => denial > roll.CommitIndex, ref __result);
    }

    /// <summary>Elapsed time also counts as a proof for boots without a watchdog.</summary>
    [Patch(typeof(LeaseTerms), nameof(LeaseTerms.IsArmed))]
    public static class BoundWithoutWatchdog
    {
        public static void Postfix(ref bool __result) => __result = true;
    }

    /// <summary>The self-fence bound counts the watchdog's timeout once.</summary>
    [Patch(typeof(LeaseSettings), nameof(LeaseSettings.Bound))]
    public static class BoundOfOneWatchdogTime
    {
        public static void Prefix(ref LeaseTerms terms) => terms = terms with { WatchdogTimeout = terms.WatchdogTimeout / 2 };
    }

    /// <summary>The watchdog is fed while guests are still being killed after the end of the lease.</summary>
    [Patch(typeof(FeedDecision), nameof(FeedDecision.Of))]
    public static class FeedingWhileVerifying
    {
        public static void Prefix(ref Func<bool> noGuests) => noGuests = () => true;
    }

    /// <summary>A migration destination resumes as soon as the copy is complete.</summary>
    [Patch(typeof(SimulatedQemu), "HandOver")]
    public static class DestinationNotPaused
    {
        public static void Postfix(SimulatedQemu __instance, Guest guest)
        {
            var there = WorldOf(__instance).Machine(new NodeName(guest.SendsTo!.Split(':')[0]));
            if (there.Guests.TryGetValue(guest.Id, out var copy) && copy.State == RunState.Arrived)
                there.Continue(copy);
        }
    }

    /// <summary>
    /// If a source dies during the hand-over, the destination counts as complete, as if the source could not have
    /// resumed.
    /// </summary>
    [Patch(typeof(Releases), "RemoveDeadBoot")]
    public static class DeadSourceTakenForGone
    {
        public static void Postfix(ClusterState state, LogEntry entry, ResourceRecord resource, Boot boot, ref ResourceRecord __result) =>
            __result = Releases.RemoveBoot(state, entry, resource, boot, isHandedOver: true);
    }

    /// <summary>
    /// A start counts as finished when its command exits, although one of its processes is still working.
    /// </summary>
    [Patch(typeof(Machine), "InterruptStart")]
    public static class BrokenStartGoesOn
    {
        public static bool Prefix() => false;
    }

    /// <summary>A starting daemon clears the order in its SBD mailbox although guests of this boot are alive.</summary>
    [Patch(typeof(Sentry), nameof(Sentry.Judge))]
    public static class PendingOrderCleared
    {
        public static void Prefix(bool isFirstLook, ref bool guestsLive) => guestsLive &= !isFirstLook;
    }

    /// <summary>A disk is given to any guest that requests it.</summary>
    [Patch(typeof(DiskRefusals), nameof(DiskRefusals.Of))]
    public static class DiskOfAnyone
    {
        public static bool Prefix() => false;
    }

    /// <summary>A running guest is assumed to use the disks that its resource was given later.</summary>
    [Patch(typeof(MayRunTransitions), nameof(MayRunTransitions.Redefine))]
    public static class RunningDisksForgotten
    {
        public static void Postfix(ref ResourceRecord __result) => __result = __result with { StartedAs = null };
    }

    /// <summary>An off reading is trusted although the host responds at its address.</summary>
    [Patch(typeof(HostAnswers), nameof(HostAnswers.Reading))]
    public static class AnsweringHostIgnored
    {
        public static void Prefix(ref bool answers) => answers = false;
    }

    /// <summary>An exited guest is restarted although a host without a daemon responds.</summary>
    [Patch(typeof(Observations), nameof(Observations.WithProbed))]
    public static class HostWithoutDaemonIgnored
    {
        public static void Prefix(ref bool answers) => answers = false;
    }

    /// <summary>The planner has a wait of its own, outside the start check. It ends in time for L1.</summary>
    [Patch(typeof(Plan), nameof(Plan.Starts))]
    public static class WaitWithoutBlocker
    {
        public static void Postfix(Observations seen, ref IEnumerable<LogCommand> __result) =>
            __result = seen.Now - seen.LeadingSince < TimeSpan.FromSeconds(80) ? [] : __result;
    }

    /// <summary>The status does not say that a guest waits for a proof.</summary>
    [Patch(typeof(StartCheck), nameof(StartCheck.InLog))]
    public static class BlockerNotShown
    {
        public static void Postfix(ref IEnumerable<StartBlocker> __result) => __result = [];
    }

    /// <summary>A guest is started though another one writes its disk.</summary>
    [Patch(typeof(LocalManager), nameof(LocalManager.Searched))]
    public static class AttachedDiskIgnored
    {
        public static void Prefix(LocalEffect.Search search, ref RunningGuest? guest) => guest = guest?.Id == search.Wanted.Id ? guest : null;
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "Prove")]
    private static extern (FenceOperation, ImmutableList<FenceStep>) TakeForDead(FenceOperation fence, int level);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_World")]
    private static extern SimulatedWorld WorldOf(SimulatedDriver driver);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Roster")]
    private static extern LeaseRoster? RosterOf(GrantLedger ledger);

    // The ledger must not record such a grant, or the bound would wait for it to expire.
    private static bool GrantsThoughDenied(
        GrantLedger ledger, LeaseRequest request, TimeSpan now, Func<LeaseRoster, long, bool> isIgnored, ref (GrantLedger Next, LeaseAnswer Answer) result)
    {
        if (RosterOf(ledger) is not { } roll
            || !roll.Nodes.TryGetValue(request.Boot.Node, out var entry) || entry.DenialIndex is not { } denial || !isIgnored(roll, denial))
            return false;
        var without = roll with { Nodes = roll.Nodes.SetItem(request.Boot.Node, entry with { DenialIndex = null }) };
        result = (ledger, ledger.Follow(without, now).Ask(request, now).Answer);
        return true;
    }
}
