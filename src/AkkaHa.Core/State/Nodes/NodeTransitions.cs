using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>What the node commands make of the committed state.</summary>
internal static class NodeTransitions
{
    public static Applied Apply(ClusterState state, LogEntry entry, AdmitBoot command)
    {
        var report = command.Report;
        var boot = report.Session.Boot;
        state.Nodes.TryGetValue(boot.Node, out var known);
        if (Refusal(state, known, report) is { } refusal)
            return known is not null && Survive(state, entry, known, report) is { } next ? next : new Applied(state, refusal);
        var sameBoot = known?.Admitted == boot;
        if (sameBoot && known!.Session == report.Session)
        {
            // It never went: taken for lost by a CRM that did not hear it, and nothing was done yet. All its orders and answers still hold.
            var heard = state.With(known with { Condition = NodeCondition.Online, DenialIndex = null, Reason = null, LeaseFreeSince = LeaseFree(state, entry, known, report) });
            return MayRunTransitions.LiftDenial(heard, boot);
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
            Losses = known?.Losses ?? [],
            Terms = report.Terms,
            Freeze = sameBoot ? known!.Freeze : null,
            HeartbeatSlot = known?.HeartbeatSlot ?? 0,
            TermsIndex = sameBoot && known!.Terms == report.Terms ? known.TermsIndex : entry.Index,
            LeaseFreeSince = LeaseFree(state, entry, known, report),
            Proof = earlier,
            ProvenIndex = sameBoot ? known!.ProvenIndex : 0,
            Fence = known?.Fence is { } fence ? fence with { Open = false } : null,
            DoubtedDevices = known?.DoubtedDevices ?? [],
        };
        // Before a node is let in it has on disk who votes now.
        var admitted = state.With(node) with { LeftOut = state.LeftOut.Remove(boot.Node) };
        admitted = MayRunTransitions.ReleaseBoots(admitted, entry, b => b.Node == boot.Node && b != boot);
        return MayRunTransitions.TakeReport(admitted, entry, report);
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
            return new Applied(state, $"{report.Session.Node}: its self-fence has changed to {report.Terms.Describe()}; that needs a new admission.");
        var next = state.With(node with { Session = report.Session, MemoryMib = report.MemoryMib, Cpus = report.Cpus, MigratesLive = report.MigratesLive, TakesMovedGuests = report.TakesMovedGuests });
        return MayRunTransitions.TakeReport(next, entry, report);
    }

    public static Applied Apply(ClusterState state, LogEntry entry, LoseNode command)
    {
        if (!state.Nodes.TryGetValue(command.Boot.Node, out var node) || node.Admitted != command.Boot)
            return new Applied(state, $"{command.Boot}: it is not the admitted boot of the node.");
        if (node.Condition != NodeCondition.Online)
            return new Applied(state, $"{command.Boot}: it is lost or offline already.");
        // What a drill does on purpose says nothing against the node.
        var isDrill = state.OpenDrill is { TakesNodeDown: true, StruckAt: not null } drill && drill.Node == node.Name;
        var losses = node.Leaving is null && !isDrill ? Quarantine.With(node.Losses, command.At) : node.Losses;
        var lost = Lose(state, entry, node with { HoldsStrangers = command.HoldsStrangers, IsQuarantined = node.IsQuarantined || (command.Quarantines && !isDrill) }, command.Reason, losses, command.Fences, command.GoneSince, command.At);
        return command.IsUntimed ? UnseenEnds.WithLoss(state, lost, command.Boot) : lost;
    }

    /// <summary>Gives an online node up and denies its boot.</summary>
    public static ClusterState Lose(ClusterState state, LogEntry entry, NodeRecord node, string reason, ImmutableList<DateTimeOffset> losses, bool fences, DateTimeOffset? since = null, DateTimeOffset? now = null)
    {
        var boot = node.Admitted!.Value;
        var next = state.With(Denied(node, entry.Index, reason) with { Losses = losses, Fence = fences ? new FenceAttempt(boot, entry.Index, Open: true) : null });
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
        if (!state.Nodes.TryGetValue(session.Node, out var node) || node.Session != session || node.Condition != NodeCondition.Online)
            return new Applied(state, $"{session.Node}: only the open session of an online node can leave.");
        if (!command.Report.IsLeaving || command.Report.Guests.Values.Any(g => !g.IsReleased))
            return new Applied(state, $"{session.Node}: it leaves cleanly only when nothing runs there.");
        // An order that was committed meanwhile is refused by the session for ever, whatever its token.
        var next = state.With(node with
        {
            Condition = NodeCondition.Offline,
            HoldsStrangers = command.HoldsStrangers,
            Proof = new Proof(session.Boot, ProofKind.CleanLeave, session.Node.Value, entry.Index),
            ProvenIndex = 0,
            Fence = null,
            Reason = "its daemon was stopped with no running guests",
        });
        var released = MayRunTransitions.ReleaseBoots(MayRunTransitions.TakeMoves(next, entry, command.Report), entry, b => b == session.Boot);
        // Of one that is rebooted in order the guests were just stopped, and move on.
        return command.At is { } now && node.Leaving is null && released.Nodes[node.Name].HostMayBeOn ? MayRunTransitions.FallSilent(released, session.Boot, entry.Index, now) : released;
    }

    public static Applied Apply(ClusterState state, LogEntry entry, StartFence command)
    {
        if (!state.Nodes.TryGetValue(command.Boot.Node, out var node) || node.Admitted != command.Boot || node.Condition != NodeCondition.Lost)
            return new Applied(state, $"{command.Boot}: only a lost boot is fenced.");
        return state.With(node with { Fence = new FenceAttempt(command.Boot, entry.Index, Open: true) });
    }

    public static Applied Apply(ClusterState state, LogEntry entry, ProveBoot command)
    {
        var proof = command.Proof;
        if (!state.Nodes.TryGetValue(proof.Boot.Node, out var node) || node.Admitted != proof.Boot || (node.Condition != NodeCondition.Lost && (!node.HostMayBeOn || proof.Kind is not (ProofKind.Device or ProofKind.Operator))))
            return new Applied(state, $"{proof.Boot}: the proof is void, this boot is not lost.");
        if (node.ProvableIndex != proof.DenialIndex)
            return new Applied(state, $"{proof.Boot}: the proof is void, it belongs to an earlier denial.");
        var next = state.With(node with
        {
            Condition = NodeCondition.Offline,
            Proof = proof,
            ProvenIndex = entry.Index,
            Fence = node.Fence is { } fence ? fence with { Open = false } : null,
        });
        var released = MayRunTransitions.ReleaseBoots(next, entry, b => b == proof.Boot);
        return command.AsksHosts ? MayRunTransitions.AskHosts(state, released, entry.Index) : released;
    }

    public static Applied Apply(ClusterState state, ApproveFencing command)
    {
        if (!state.Nodes.TryGetValue(command.Node, out var node))
            return new Applied(state, state.NoSuchHost(command.Node));
        return node.Condition == NodeCondition.Lost
            ? state.With(node with { IsFencingApproved = true })
            : new Applied(state, $"{command.Node}: it is {node.Condition.Word()}; only the fencing of a lost node can be approved.");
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
            DoubtedDevices = command.IsBelieved ? node.DoubtedDevices.Remove(command.Device) : node.DoubtedDevices.Add(command.Device),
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
            || resource.Actual is not (ActualState.Stopping or ActualState.Relocating) || resource.Definition.OnStopFailure != StopFailurePolicy.Fence)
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
        if (!state.IsArmed || node.LeaseFreeSince is not { } since || command.ArmedAt <= since)
            return new Applied(
                state, $"{command.Session.Node}: it has not been armed since the cluster was last disarmed.");
        // As with new terms: each voter counts from its append of this entry on, since the boot may have been without a lease until it answered.
        return state.With(node with { LeaseFreeSince = null, TermsIndex = entry.Index });
    }

    /// <summary>The log may lack what became of the node before this entry: it may have come back, and run guests without a lease.</summary>
    public static NodeRecord Doubt(NodeRecord node, long index)
    {
        if (node.Condition != NodeCondition.Offline)
            return node with { LeaseFreeSince = index };
        var lost = Denied(
            node, index, "it was offline before the restore or forced quorum, and may have come back since");
        // Whom an operator had switched off stays off; no order is under way any more.
        return lost with { LeaseFreeSince = index, Power = node.Power is { IsOn: false } order ? order with { Open = false } : null };
    }

    /// <summary>Why the boot of a report is not admitted; null where it is.</summary>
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
        // The other way round the report would prove a boot dead that is younger than itself.
        if (known.Admitted is { } newest && newest != boot && report.AsOf < known.AdmittedIndex)
            return $"{boot}: it may be older than {newest}; waiting for it to report to a CRM that knows that boot.";
        if (state.IsArmed && known.Power is { IsOn: false, Open: true })
            return $"{boot.Node}: it is being powered off; it is admitted afterwards if it is still running.";
        if (known.Admitted != boot)
            return null;
        var runsSomething = report.Guests.Values.Any(g => !g.IsReleased);
        if (known is { Condition: NodeCondition.Lost, Condemned: not null } && runsSomething)
            return $"{boot.Node}: this boot was denied because {known.Condemned.Id} could not be stopped there; "
                + "it is admitted again only when it runs no guests.";
        if (known is { Condition: NodeCondition.Lost, Fence: null, Condemned: null, OutlivesProof: false } && known.Session == report.Session)
            return null;
        // A report of the last session could be from before its newest order; only a new session's report tells all.
        if (known.Session is { } last && !report.Session.IsNewerThan(last))
            return $"{boot.Node}: this boot is admitted again only with a new session of its daemon.";
        if (known.Fence is { Open: true })
            return $"{boot.Node}: this boot is being fenced and cannot be admitted before the attempt ends.";
        return known.Condition != NodeCondition.Online && WasGivenUp(known) && runsSomething
            ? $"{boot.Node}: this boot was denied and is admitted again only when it runs no guests."
            : null;
    }

    /// <summary>
    /// A boot that cannot be admitted says that guests live there of which the log does not know: nothing starts them elsewhere before they have ended
    /// there, or the boot is proven dead, once more if it was. Null where it says nothing new.
    /// </summary>
    private static ClusterState? Survive(ClusterState state, LogEntry entry, NodeRecord known, NodeReport report)
    {
        if (known.Admitted != report.Session.Boot || !known.IsMachine(report.Identity) || known.Condition == NodeCondition.Online || !IsLaterThanItsEnd(known, report))
            return null;
        var lost = known.Condition == NodeCondition.Lost ? known : known with
        {
            Condition = NodeCondition.Lost,
            DenialIndex = entry.Index,
            // It was without a lease when somebody's hand started them, so no time proves it dead.
            LeaseFreeSince = entry.Index,
            ProvenIndex = 0,
            IsFencingApproved = known.Power is { IsOn: false, Open: true },
            // An order to switch it off has to prove something now.
            Fence = known.Power is { IsOn: false, Open: true } ? new FenceAttempt(report.Session.Boot, entry.Index, Open: true) : null,
            Power = known.Power is { IsOn: false } off ? off with { Open = false } : null,
            Reason = "it was considered off but runs guests; it is admitted again when they have stopped",
        };
        var next = MayRunTransitions.LivesOn(state.With(lost), entry, report);
        return ReferenceEquals(next.Resources, state.Resources) ? null : next;
    }

    private static bool IsLaterThanItsEnd(NodeRecord node, NodeReport report) => node switch
    {
        { Condition: NodeCondition.Lost } => report.AsOf >= node.DenialIndex,
        { ProvenIndex: 0 } => node.Session is not { } last || report.Session.IsNewerThan(last),
        _ => report.AsOf >= node.ProvenIndex,
    };

    // A boot that is admitted while the cluster is disarmed may be told so; one that was told stays so until it has answered.
    // And one that says so itself is believed, though a log that was restored may know nothing of it: it is told that the cluster is armed.
    private static long? LeaseFree(ClusterState state, LogEntry entry, NodeRecord? known, NodeReport report) =>
        state.DisarmedSince ?? (known?.Admitted == report.Session.Boot ? known.LeaseFreeSince : null) ?? (report.LeaseFreeSince is null ? null : entry.Index - 1);

    private static ImmutableList<BootId> EarlierBoots(NodeRecord? known, Boot boot)
    {
        if (known?.Admitted is not { } old || old == boot)
            return known?.EarlierBoots ?? [];
        var earlier = known.EarlierBoots.Add(old.Id);
        return earlier.Count > NodeRecord.MaxEarlierBoots ? earlier.RemoveAt(0) : earlier;
    }

    // One that said itself that it ran nothing, and took no order since, has only what somebody's hand brought there.
    private static bool WasGivenUp(NodeRecord node) => node.Proof is { } proof && proof.Boot == node.Admitted
        ? proof.Kind is not (ProofKind.CleanLeave or ProofKind.EmptyBoot)
        : node.Fence is not null;
}
