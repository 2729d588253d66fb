using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.MayRun;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Core.State.Nodes;

/// <summary>Applies the node commands.</summary>
internal static class NodeTransitions
{
    public static Applied Apply(ClusterState state, LogEntry entry, AdmitBoot command)
    {
        var report = command.Report;
        var boot = report.Session.Boot;
        state.Nodes.TryGetValue(boot.Node, out var known);
        if (Refusal(state, known, report) is { } refusal)
            return known is not null && RecordSurvivors(state, entry, known, report) is { } next ? next : new Applied(state, refusal);
        state = state.WithoutAdviceFor(boot.Node);
        var sameBoot = known?.Admitted == boot;
        if (sameBoot && known!.Session == report.Session)
        {
            // The CRM lost contact with a live session, and nothing was done yet. Its orders and answers still hold.
            var readmitted = state.With(known with
            {
                Condition = NodeCondition.Online,
                DenialIndex = null,
                Reason = null,
                LeaseFreeSince = LeaseFree(state, entry, known, report),
            });
            return MayRunTransitions.LiftDenial(readmitted, boot);
        }

        var earlier = known?.Admitted is { } old && old != boot
            ? new Proof(old, ProofKind.NewBoot, boot.Node.Value, known.DenialIndex ?? entry.Index)
            : known?.Proof;
        var node = new NodeRecord(boot.Node, report.Identity, NodeCondition.Online)
        {
            Admitted = boot,
            AdmittedIndex = sameBoot ? known!.AdmittedIndex : entry.Index,
            Session = report.Session,
            EarlierBoots = EarlierBoots(known, boot),
            MemoryMib = report.MemoryMib,
            Cpus = report.Cpus,
            MigratesLive = report.MigratesLive,
            TakesMovedGuests = report.TakesMovedGuests,
            SystemUuid = report.SystemUuid ?? known?.SystemUuid,
            Maintenance = known?.Maintenance ?? false,
            IsQuarantined = known?.IsQuarantined ?? false,
            Losses = Losses(state, known, command),
            Terms = report.Terms,
            Freeze = sameBoot ? known!.Freeze : null,
            HeartbeatSlot = known?.HeartbeatSlot ?? 0,
            NfsClients = known?.NfsClients ?? [],
            CephIdentities = sameBoot ? known!.CephIdentities : [],
            EventLogMark = sameBoot ? known!.EventLogMark : null,
            TermsIndex = sameBoot && known!.Terms == report.Terms ? known.TermsIndex : entry.Index,
            LeaseFreeSince = LeaseFree(state, entry, known, report),
            Daemon = sameBoot ? DaemonInNewSession(known!) : DaemonState.Expected,
            Proof = earlier,
            ProvenIndex = sameBoot ? known!.ProvenIndex : 0,
            Fence = known?.Fence is { } fence ? fence with { Open = false } : null,
            DoubtedDevices = known?.DoubtedDevices ?? [],
        };
        // A node records the current voters on disk before it is admitted.
        var admitted = state.With(node) with { LeftOut = state.LeftOut.Remove(boot.Node) };
        if (known is { IsOnline: true, Admitted: { } ended } && !sameBoot)
            admitted = Suspicion.AfterLoss(admitted, ended, command.BlamesGuestsAt);
        admitted = Releases.ReleaseBoots(admitted, entry, b => b.Node == boot.Node && b != boot);
        return SessionReports.ApplyFirst(admitted, entry, report);
    }

    public static Applied Apply(ClusterState state, LogEntry entry, OpenSession command)
    {
        var report = command.Report;
        if (!state.Nodes.TryGetValue(report.Session.Node, out var node) || node.Admitted != report.Session.Boot)
            return new Applied(state, $"{report.Session.Node}: its boot is not admitted.");
        if (node.Condition != NodeCondition.Online)
            return new Applied(state, $"{report.Session.Node}: it was declared lost and must be admitted again.");
        if (node.Session is { } current && !report.Session.IsNewerThan(current))
            return new Applied(state, $"{report.Session.Node}: the same or a newer session is already open.");
        if (report.Terms != node.Terms)
            return new Applied(
                state,
                $"{report.Session.Node}: its self-fence has changed to {report.Terms.Describe()}; that needs a new admission.");
        var next = state.With(node with
        {
            Session = report.Session,
            Daemon = DaemonInNewSession(node),
            MemoryMib = report.MemoryMib,
            Cpus = report.Cpus,
            MigratesLive = report.MigratesLive,
            TakesMovedGuests = report.TakesMovedGuests,
        });
        return SessionReports.ApplyFirst(next, entry, report);
    }

    // A host that resets within the tolerance is never declared lost, and has failed all the same.
    private static ImmutableList<DateTimeOffset> Losses(ClusterState state, NodeRecord? known, AdmitBoot command) =>
        known is { IsOnline: true } && known.Admitted != command.Report.Session.Boot
        && command.BlamesGuestsAt is { } at && state.FeatureLevel >= FeatureLevel.Release07
            ? Quarantine.With(known.Losses, at)
            : known?.Losses ?? [];

    // The session may be that of a daemon which is already stopping again.
    private static DaemonState DaemonInNewSession(NodeRecord node) =>
        node.MayBeStopped ? DaemonState.MayStop : DaemonState.Expected;

    public static Applied Apply(ClusterState state, LogEntry entry, LoseNode command)
    {
        if (!state.Nodes.TryGetValue(command.Boot.Node, out var node) || node.Admitted != command.Boot)
            return new Applied(state, $"{command.Boot}: it is not the admitted boot of the node.");
        if (node.Condition != NodeCondition.Online)
            return new Applied(state, $"{command.Boot}: it is lost or offline already.");
        // A loss that a drill causes does not count against the node.
        var isDrill = state.OpenDrill is { TakesNodeDown: true, StruckAt: not null } drill && drill.Hits(node.Name);
        var losses = node.Leaving is null && !isDrill ? Quarantine.With(node.Losses, command.At) : node.Losses;
        var marked = node with
        {
            HoldsStrangers = command.HoldsStrangers,
            IsQuarantined = node.IsQuarantined || (command.Quarantines && !isDrill),
        };
        state = Suspicion.AfterLoss(state, command.Boot, command.BlamesGuests ? command.At : null);
        var lost = Lose(state, entry, marked, command.Reason, losses, command.Fences, command.GoneSince, command.At);
        return command.IsUntimed ? UntimedExits.WithLoss(state, lost, command.Boot) : lost;
    }

    /// <summary>Declares an online node lost and denies its boot.</summary>
    public static ClusterState Lose(
        ClusterState state,
        LogEntry entry,
        NodeRecord node,
        string reason,
        ImmutableList<DateTimeOffset> losses,
        bool fences,
        DateTimeOffset? since = null,
        DateTimeOffset? now = null)
    {
        var boot = node.Admitted!.Value;
        var fence = fences ? new FenceAttempt(boot, entry.Index, Open: true) : null;
        var next = state.With(Denied(node, entry.Index, reason) with { Losses = losses, Fence = fence });
        return MayRunTransitions.AwaitProof(next, entry, boot, since, now);
    }

    private static NodeRecord Denied(NodeRecord node, long index, string reason) => node with
    {
        Condition = NodeCondition.Lost,
        DenialIndex = index,
        Reason = reason,
        Proof = null,
        ProvenIndex = 0,
        Power = null,
        IsFencingApproved = false,
        Fence = null,
    };

    public static Applied Apply(ClusterState state, LogEntry entry, LeaveNode command)
    {
        var session = command.Report.Session;
        if (!state.Nodes.TryGetValue(session.Node, out var node) || node.Session != session
            || node.Condition != NodeCondition.Online)
            return new Applied(state, $"{session.Node}: only the open session of an online node can leave.");
        if (!command.Report.IsLeaving || command.Report.Guests.Values.Any(g => !g.IsReleased))
            return new Applied(state, $"{session.Node}: it leaves cleanly only when nothing runs there.");
        // The session refuses any order that was committed meanwhile, whatever its token.
        var next = state.With(node with
        {
            Condition = NodeCondition.Offline,
            HoldsStrangers = command.HoldsStrangers,
            Proof = new Proof(session.Boot, ProofKind.CleanLeave, session.Node.Value, entry.Index),
            ProvenIndex = 0,
            Fence = null,
            Reason = "its daemon was stopped with no running guests",
        });
        next = SessionReports.ApplyLast(next, entry, command.Report);
        var released = Releases.ReleaseBoots(next, entry, b => b == session.Boot);
        // After an announced reboot, the guests have only just been stopped, and start elsewhere without waiting.
        return command.At is { } now && node.Leaving is null && released.Nodes[node.Name].HostMayBeOn
            ? MayRunTransitions.FallSilent(released, session.Boot, entry.Index, now)
            : released;
    }

    public static Applied Apply(ClusterState state, LogEntry entry, StartFence command)
    {
        if (!state.Nodes.TryGetValue(command.Boot.Node, out var node) || node.Admitted != command.Boot
            || node.Condition != NodeCondition.Lost)
            return new Applied(state, $"{command.Boot}: only a lost boot is fenced.");
        return state.With(node with { Fence = new FenceAttempt(command.Boot, entry.Index, Open: true) });
    }

    public static Applied Apply(ClusterState state, LogEntry entry, ProveBoot command)
    {
        var proof = command.Proof;
        if (!state.Nodes.TryGetValue(proof.Boot.Node, out var node) || node.Admitted != proof.Boot
            || !NeedsProof(node, proof.Kind))
            return new Applied(state, $"{proof.Boot}: the proof is void, this boot is not lost.");
        if (node.ProvableIndex != proof.DenialIndex)
            return new Applied(state, $"{proof.Boot}: the proof is void, it belongs to an earlier denial.");
        var next = state.With(node with
        {
            Condition = NodeCondition.Offline,
            Proof = proof,
            ProvenIndex = entry.Index,
            FencedGuests = [],
            Fence = node.Fence is { } fence ? fence with { Open = false } : null,
        });
        var released = Releases.ReleaseBoots(next, entry, b => b == proof.Boot);
        return command.AsksHosts ? MayRunTransitions.AskHosts(state, released, entry.Index) : released;
    }

    // An offline host that may be on can still be proven off, but only by a device or an operator.
    private static bool NeedsProof(NodeRecord node, ProofKind kind) =>
        node.Condition == NodeCondition.Lost || (node.HostMayBeOn && kind is ProofKind.Device or ProofKind.Operator);

    public static Applied Apply(ClusterState state, ApproveFencing command)
    {
        if (!state.Nodes.TryGetValue(command.Node, out var node))
            return new Applied(state, state.NoSuchHost(command.Node));
        return node.Condition == NodeCondition.Lost
            ? state.With(node with { IsFencingApproved = true })
            : new Applied(
                state,
                $"{command.Node}: it is {node.Condition.Word()}; only the fencing of a lost node can be approved.");
    }

    public static Applied Apply(ClusterState state, JudgeDevice command)
    {
        if (!state.Nodes.TryGetValue(command.Node, out var node))
            return new Applied(state, state.NoSuchHost(command.Node));
        if (node.DoubtedDevices.Contains(command.Device) != command.IsBelieved)
            return new Applied(
                state,
                $"{command.Node}: its fence device '{command.Device}' is already "
                + $"{(command.IsBelieved ? "trusted" : "distrusted")}.");
        return state.With(node with
        {
            DoubtedDevices = command.IsBelieved
                ? node.DoubtedDevices.Remove(command.Device)
                : node.DoubtedDevices.Add(command.Device),
        });
    }

    public static Applied Apply(ClusterState state, CondemnNode command)
    {
        if (!state.Nodes.TryGetValue(command.Session.Node, out var node) || node.Session != command.Session || !node.IsOnline)
            return new Applied(state, $"{command.Session.Node}: it is not online in that session.");
        if (node.Condemned is not null)
            return new Applied(
                state,
                $"{command.Session.Node}: fencing is already pending because {node.Condemned.Id} "
                + "cannot be stopped there.");
        if (!state.Resources.TryGetValue(command.Id, out var resource) || resource.Owner != command.Session
            || resource.Actual is not (ActualState.Stopping or ActualState.Relocating)
            || resource.Definition.OnStopFailure != StopFailurePolicy.Fence)
            return new Applied(state, $"{command.Id}: no node is fenced for it.");
        return state.With(node with { Condemned = new Condemnation(command.Id, command.At, command.Reason) });
    }

    public static Applied Apply(ClusterState state, PardonNode command) =>
        state.Nodes.TryGetValue(command.Node, out var node) && node is { IsOnline: true, Condemned: not null }
            ? state.With(node with { Condemned = null })
            : new Applied(state, $"{command.Node}: it is not about to be fenced for a guest.");

    public static Applied Apply(ClusterState state, LogEntry entry, RearmBoot command)
    {
        if (!state.Nodes.TryGetValue(command.Session.Node, out var node) || node.Session != command.Session || !node.IsOnline)
            return new Applied(state, $"{command.Session.Node}: it is not online in that session.");
        if (!state.IsArmed || node.IsStopped || node.LeaseFreeSince is not { } since || command.ArmedAt <= since)
            return new Applied(
                state, $"{command.Session.Node}: it has not been armed since the cluster was last disarmed.");
        // As with new terms, each voter counts the bound from this entry, since the boot may have had no lease until it
        // answered.
        return state.With(node with { LeaseFreeSince = null, Daemon = DaemonState.Expected, TermsIndex = entry.Index });
    }

    /// <summary>
    /// The log may lack entries about the node: it may have returned, and run guests without a lease.
    /// </summary>
    public static NodeRecord AfterLogGap(NodeRecord node, long index)
    {
        if (node.Condition != NodeCondition.Offline)
            return node with { LeaseFreeSince = index };
        var lost = Denied(
            node, index, "it was offline before the restore or forced quorum, and may have come back since");
        // A node that an operator powered off stays off, but the request is no longer open.
        var power = node.Power is { IsOn: false } order ? order with { Open = false } : null;
        return lost with { LeaseFreeSince = index, Power = power };
    }

    /// <summary>Why the reporting boot is not admitted; null if it is.</summary>
    private static string? Refusal(ClusterState state, NodeRecord? known, NodeReport report)
    {
        var boot = report.Session.Boot;
        if (known is null)
            return state.Roster.Removed.Contains(boot.Node) ? $"{boot.Node} was removed from the cluster." : null;
        if (!known.IsMachine(report.Identity))
            return $"{boot.Node}: its identity is not the pinned one; a clone of the node is not admitted.";
        if (known.HasMoved(report))
            return $"{boot.Node}: it booted on a different machine, and the previous machine is not proven off.";
        if (known.EarlierBoots.Contains(boot.Id))
            return $"{boot}: a later boot of the node was admitted since; the report is late.";
        // Otherwise a late report could prove a newer boot dead.
        if (known.Admitted is { } newest && newest != boot && report.AsOf < known.AdmittedIndex)
            return $"{boot}: it may be older than {newest}; waiting for it to report to a CRM that knows that boot.";
        if (state.IsArmed && known.Power is { IsOn: false, Open: true })
            return $"{boot.Node}: it is being powered off; it is admitted afterwards if it is still running.";
        if (known.Admitted != boot)
            return null;
        // The lease that follows an admission would let through the writes that a hold keeps back.
        var runsSomething = report.IsHolding || report.Guests.Values.Any(g => !g.IsReleased && !known.Spares(g.Id));
        if (known is { Condition: NodeCondition.Lost, Condemned: not null } && runsSomething)
            return $"{boot.Node}: this boot was denied because {known.Condemned.Id} could not be stopped there; "
                + "it is admitted again only when it runs no guests.";
        var isOnlyDenied = known is { Condition: NodeCondition.Lost, Fence: null, Condemned: null, OutlivesProof: false };
        if (isOnlyDenied && known.Session == report.Session)
            return null;
        // A report from the last session may predate its latest order. Only a new session's report is complete.
        if (known.Session is { } last && !report.Session.IsNewerThan(last))
            return $"{boot.Node}: this boot is admitted again only with a new session of its daemon.";
        if (known.Fence is { Open: true })
            return $"{boot.Node}: this boot is being fenced and cannot be admitted before the attempt ends.";
        return known.Condition != NodeCondition.Online && WasFenced(known) && runsSomething
            ? $"{boot.Node}: this boot was denied and is admitted again only when it runs no guests."
            : null;
    }

    /// <summary>
    /// A boot that cannot be admitted reports guests that the log does not place there. They start nowhere else until
    /// they have stopped there or the boot is proven dead, again if it already was. Returns null if the report adds
    /// nothing.
    /// </summary>
    private static ClusterState? RecordSurvivors(ClusterState state, LogEntry entry, NodeRecord known, NodeReport report)
    {
        if (known.Admitted != report.Session.Boot || !known.IsMachine(report.Identity)
            || known.Condition == NodeCondition.Online || !IsNewerThanLoss(known, report))
            return null;
        var lost = known.Condition == NodeCondition.Lost ? known : known with
        {
            Condition = NodeCondition.Lost,
            DenialIndex = entry.Index,
            // The guests were started manually without a lease, so time cannot prove the boot dead.
            LeaseFreeSince = entry.Index,
            ProvenIndex = 0,
            IsFencingApproved = known.Power is { IsOn: false, Open: true },
            // A pending power-off must now yield a proof.
            Fence = known.Power is { IsOn: false, Open: true }
                ? new FenceAttempt(report.Session.Boot, entry.Index, Open: true)
                : null,
            Power = known.Power is { IsOn: false } off ? off with { Open = false } : null,
            Reason = "it was considered off but runs guests; it is admitted again when they have stopped",
        };
        var next = SessionReports.ApplyUnadmitted(state.With(lost), entry, report);
        return ReferenceEquals(next.Resources, state.Resources) ? null : next;
    }

    private static bool IsNewerThanLoss(NodeRecord node, NodeReport report) => node switch
    {
        { Condition: NodeCondition.Lost } => report.AsOf >= node.DenialIndex,
        { ProvenIndex: 0 } => node.Session is not { } last || report.Session.IsNewerThan(last),
        _ => report.AsOf >= node.ProvenIndex,
    };

    // A boot that is admitted while the cluster is disarmed may be released from its lease, and stays marked until it
    // answers. A boot that reports itself lease-free is believed, since a restored log may not know. It is then
    // notified that the cluster is armed.
    private static long? LeaseFree(ClusterState state, LogEntry entry, NodeRecord? known, NodeReport report) =>
        state.DisarmedSince
        ?? (known?.Admitted == report.Session.Boot ? known.LeaseFreeSince : null)
        ?? (report.LeaseFreeSince is null ? null : entry.Index - 1);

    private static ImmutableList<BootId> EarlierBoots(NodeRecord? known, Boot boot)
    {
        if (known?.Admitted is not { } old || old == boot)
            return known?.EarlierBoots ?? [];
        var earlier = known.EarlierBoots.Add(old.Id);
        return earlier.Count > NodeRecord.MaxEarlierBoots ? earlier.RemoveAt(0) : earlier;
    }

    // A boot that itself reported no guests, and accepted no order since, can only have guests from manual actions.
    private static bool WasFenced(NodeRecord node) => node.Proof is { } proof && proof.Boot == node.Admitted
        ? proof.Kind is not (ProofKind.CleanLeave or ProofKind.EmptyBoot)
        : node.Fence is not null;
}
