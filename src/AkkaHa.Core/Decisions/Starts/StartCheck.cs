using AkkaHa.Core.Decisions.Audit;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.MayRun;

namespace AkkaHa.Core.Decisions.Starts;

/// <summary>Turns the log and the evidence about each host into the blockers of a guest's start.</summary>
internal sealed class StartCheck(ClusterState state, Observations seen)
{
    /// <summary>How long a failover waits for a member's answer: one hung command must not keep guests down.</summary>
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(15);

    private readonly long _newestProof = GuestSearch.NewestProof(state);
    private readonly ILookup<ResourceId, NodeName> _unadmittedCopies = Strangers.Guests(state, seen);

    public NodeViews Nodes { get; } = new(state, seen);

    /// <summary>The blockers that the log alone shows. A node without a CRM knows these, too.</summary>
    public static IEnumerable<StartBlocker> InLog(ClusterState state, ResourceRecord guest)
    {
        if (guest.Actual == ActualState.Error)
        {
            yield return Migrated(guest) ?? new(BlockerKind.Error, guest.Id)
            {
                Detail = guest.Reason ?? "it is in error",
            };
        }

        if (!guest.IsWanted || guest.Actual is not (ActualState.Frozen or ActualState.Fence or ActualState.Recovery))
            yield break;
        if (!state.IsArmed)
            yield return new(BlockerKind.Disarmed, guest.Id);
        if (state.Shutdown is not null)
            yield return new(BlockerKind.ClusterShutdown, guest.Id);
        if (guest.Actual == ActualState.Frozen)
            yield return new(BlockerKind.Frozen, guest.Id, guest.LastNode) { Detail = guest.Reason ?? "it is frozen" };
        if (guest.Actual != ActualState.Fence)
            yield break;
        foreach (var boot in guest.MayRun.Where(boot => MayRunTransitions.IsLost(state, boot)))
            yield return new(BlockerKind.FencePending, guest.Id, boot.Node);
    }

    /// <summary>The hypervisor does not say where a migrated guest went, so only a person can find it.</summary>
    public static StartBlocker? Migrated(ResourceRecord guest) =>
        guest.Evidence.HasLeftCluster ? new(BlockerKind.MigratedAway, guest.Id, guest.LastNode) : null;

    /// <summary>Whether the log knows of another writer of the guest's disks that may be alive on the host.</summary>
    public static bool MayHaveWriter(ClusterState state, NodeRecord host, ResourceRecord guest) =>
        MayRunBorrower(state, host, guest)
        || (guest.Evidence.Awaits(host.Admitted) && (host.Condition != NodeCondition.Offline || host.HostMayBeOn));

    /// <summary>What keeps a guest from being placed at all: its state, and copies that exist or may exist.</summary>
    public IEnumerable<StartBlocker> BeforePlacement(ResourceRecord guest) => InLog(state, guest).Concat(guest switch
    {
        { IsWanted: false } or { Actual: ActualState.Error or ActualState.Frozen } => [],
        // A lost boot that returns in a new session leaves the guest in this state until all hosts have answered.
        { Actual: ActualState.Fence } => MayRunTransitions.AwaitsProof(state, guest) ? [] : OfCopies(guest),
        { Actual: ActualState.Recovery } => OfCopies(guest),
        _ => OfOwner(guest),
    });

    /// <summary>
    /// The blockers for which each host is checked just before the start. Their evidence expires within seconds.
    /// </summary>
    public IEnumerable<StartBlocker> BeforeStart(ResourceRecord guest)
    {
        var known = state.Nodes.Values.SelectMany(host =>
            !host.IsOnline ? OfOfflineHost(host, guest)
            : seen.Members.Contains(host.Name) ? OfMember(host, guest)
            : OfAbsentHost(host, guest));
        var neverJoined = seen.Hosts.Addressable.Except(state.Roster.Removed)
            .Where(host => !state.Nodes.ContainsKey(host) && MayRunOnUnknownHost(guest))
            .SelectMany(host => WhileAnswering(host, guest, BlockerKind.HostNeverJoined));
        return known.Concat(neverJoined);
    }

    private IEnumerable<StartBlocker> OfOwner(ResourceRecord guest)
    {
        if (guest.Owner is not { } owner)
            yield break;
        if (!seen.Members.Contains(owner.Node))
            yield return new(BlockerKind.NodeAbsent, guest.Id, owner.Node);
        if (guest.Actual != ActualState.Starting)
            yield break;
        if (!state.IsArmed)
            yield return new(BlockerKind.Disarmed, guest.Id);
        foreach (var host in _unadmittedCopies[guest.Id].Where(host => host != owner.Node))
            yield return new(BlockerKind.UnmanagedCopy, guest.Id, host);
        if (Nodes.Of(owner)?.Report?.Of(guest.Id) is { State: GuestState.Starting, Reason: { } reason })
            yield return new(BlockerKind.NodePreparing, guest.Id, owner.Node) { Detail = reason };
    }

    private IEnumerable<StartBlocker> OfCopies(ResourceRecord guest)
    {
        foreach (var host in _unadmittedCopies[guest.Id])
            yield return new(BlockerKind.UnmanagedCopy, guest.Id, host);
        foreach (var host in Nodes.Alive(guest.Id).Where(h => h.Report!.Of(guest.Id)!.State == GuestState.Incoming))
        {
            yield return host.Report!.Of(guest.Id)!.Operation is { } operation
                ? new(BlockerKind.PlatformOperation, guest.Id, host.Node.Name) { Detail = operation.Text }
                : new(BlockerKind.IncomingCopy, guest.Id, host.Node.Name);
        }

        if (guest.Unheard.IsEmpty)
            yield break;
        // Answers count once they are committed, so one host is named even if all have answered.
        foreach (var host in GuestSearch.Awaited(state, seen, guest).DefaultIfEmpty(guest.Unheard[0].Node))
        {
            var kind = state.Nodes.GetValueOrDefault(host) is { HostMayBeOn: true } ? BlockerKind.HostMayBeOn
                : !seen.Members.Contains(host) ? BlockerKind.NodeAbsent
                : seen.Reports.GetValueOrDefault(host)?.Of(guest.Id) is { HasPendingWrites: true }
                    ? BlockerKind.PendingWrites
                : BlockerKind.AnswerPending;
            yield return new(kind, guest.Id, host);
        }
    }

    private IEnumerable<StartBlocker> OfMember(NodeRecord host, ResourceRecord guest)
    {
        var report = seen.ReportOf(host);
        if (report?.Of(guest.Id) is { DiskWriter: { } writer } found)
        {
            var kind = found.Operation is not null ? BlockerKind.PlatformOperation
                : writer == GuestReport.KernelAsWriter ? BlockerKind.PendingWrites
                : BlockerKind.DiskWriter;
            yield return new(kind, guest.Id, host.Name) { Detail = writer };
        }

        if (report is not null && !GuestSearch.LacksFreshAnswer(report, guest, seen, _newestProof))
            yield break;
        var askedAt = seen.SoughtSince.GetValueOrDefault(guest.Id, seen.Now);
        if (seen.Hosts.WriterGoneAt.TryGetValue(guest.Id, out var goneAt) && goneAt > askedAt)
            askedAt = goneAt;
        var timeLeft = askedAt + AnswerTimeout - seen.Now;
        var isRequired = MustAnswer(host, guest);
        if (isRequired && timeLeft <= TimeSpan.Zero)
            yield return new(BlockerKind.AnswerOverdue, guest.Id, host.Name);
        yield return new(BlockerKind.AnswerPending, guest.Id, host.Name) { TimeLeft = isRequired ? null : timeLeft };
    }

    private IEnumerable<StartBlocker> OfAbsentHost(NodeRecord host, ResourceRecord guest)
    {
        // Its kernel may still hold writes of an earlier run.
        var ranThere = guest.LastNode == host.Name || guest.FailedNodes.Contains(host.Name);
        if (ranThere || HadWriter(host, guest))
            return [new(BlockerKind.NodeAbsent, guest.Id, host.Name)];
        if (!ManualStarts.ArePossible(state, host, guest))
            return [];
        // As after a clean leave, a prompt failover does not wait for a daemon that may be stopped for days.
        if (host.MayBeStopped && !guest.Evidence.IsLate(seen.Clock) && MigrationSource(guest) is null)
            return [];
        // After a site power cut, a host that stays dark must not keep the guests of the other hosts down.
        var wentDownWithHost = guest.Evidence.IsUntouched && LastHost(guest)?.AdmittedIndex > guest.Token.Index;
        return wentDownWithHost && seen.HasNeverSeen(host.Name) && seen.Hosts.Addressable.Contains(host.Name)
            ? WhileAnswering(host.Name, guest, BlockerKind.HostWithoutDaemon)
            : [new(BlockerKind.NodeAbsent, guest.Id, host.Name)];
    }

    private IEnumerable<StartBlocker> OfOfflineHost(NodeRecord host, ResourceRecord guest)
    {
        if (MayRunBorrower(state, host, guest))
            return [new(BlockerKind.FencePending, guest.Id, host.Name)];
        var isUnguarded = ManualStarts.ArePossible(state, host, guest);
        var mayBeStarted = isUnguarded && guest.Evidence.IsLate(seen.Clock);
        var isSuspect = host.Admitted is { } boot
            && (LiveBoots.Awaited(state.Nodes, guest).Contains(boot)
                || (mayBeStarted && LiveBoots.Silent(state.Nodes).Contains(boot)));
        if (isSuspect && guest.MayRun.IsEmpty)
            return [new(BlockerKind.HostMayBeOn, guest.Id, host.Name)];

        // An operator who has overruled the probes is not asked to do so again.
        if (host.Proof is { IsForced: true })
            return [];
        var mayBeMoved = isUnguarded && MigrationSource(guest) is { } source && source.Name != host.Name;
        return
        [
            .. mayBeStarted && host.IsTakenForOff ? UntilReadOff(host, guest) : [],
            .. mayBeMoved ? WhileAnswering(host.Name, guest, BlockerKind.HostWithoutDaemon) : [],
        ];
    }

    private IEnumerable<StartBlocker> UntilReadOff(NodeRecord host, ResourceRecord guest)
    {
        if (!seen.Hosts.Readable.Contains(host.Name))
            yield break;
        var reading = seen.Hosts.Power.GetValueOrDefault(host.Name);
        var isOverruled = reading is { IsOn: true } && reading.AsOf < host.OffIndex;
        if (reading is null || isOverruled || !reading.IsFresh(seen.Now) || reading.AsOf < guest.ChangedIndex)
            yield return new(BlockerKind.PowerUnknown, guest.Id, host.Name);
        else if (EvidenceNotes.IsShuttingDown(host, reading, seen))
            yield return new(BlockerKind.HostShuttingDown, guest.Id, host.Name);
        else if (reading.IsOn)
            yield return new(BlockerKind.HostWithoutDaemon, guest.Id, host.Name);
    }

    // A host that answers at its address may run a hypervisor without the daemon. A silent one, such as one that is
    // booting, cannot have received a guest.
    private IEnumerable<StartBlocker> WhileAnswering(NodeName host, ResourceRecord guest, BlockerKind kind)
    {
        if (!seen.Hosts.Addressable.Contains(host))
            yield break;
        var reading = seen.Hosts.Address.GetValueOrDefault(host);
        if (reading is { IsOn: true })
            yield return new(kind, guest.Id, host);
        if (reading is null || !reading.IsFresh(seen.Now) || reading.AsOf < guest.Evidence.NewestQuestionOrOrder)
            yield return new(BlockerKind.HostUnprobed, guest.Id, host);
    }

    // The timeout is for guests that a failure took down. It does not apply where a manual start is likely.
    private bool MustAnswer(NodeRecord host, ResourceRecord guest)
    {
        if (MayHaveWriter(state, host, guest))
            return true;
        if (!ManualStarts.ArePossible(state, host, guest))
            return false;
        var lostAt = LastHost(guest) is { } last ? last.DenialIndex ?? last.Proof?.DenialIndex ?? 0 : 0;
        var joinedSince = host.AdmittedIndex > Math.Max(lostAt, guest.Evidence.NewestQuestionOrOrder);
        return guest.Evidence.IsManualStartLikely(lostAt)
            || (joinedSince && (host.EarlierBoots.IsEmpty || guest.MayHaveMoved));
    }

    private bool HadWriter(NodeRecord host, ResourceRecord guest) =>
        seen.Hosts.Writers.Contains((host.Name, guest.Id)) || MayHaveWriter(state, host, guest);

    // A proof ends this wait, because it ends the borrower's process.
    private static bool MayRunBorrower(ClusterState state, NodeRecord host, ResourceRecord guest) =>
        host is { Condition: not NodeCondition.Offline, Admitted: { } boot }
        && guest.Borrowers.Any(id => state.Resources.GetValueOrDefault(id)?.MayRun.Contains(boot) == true);

    // A host that has never joined has no start guard, and presumably the hypervisor of the guest's last host.
    private bool MayRunOnUnknownHost(ResourceRecord guest)
    {
        var hasManualTools = guest.Token == Token.None || LastHost(guest) is not { TakesMovedGuests: false };
        var hadOpportunity = MigrationSource(guest) is not null || guest.Evidence.IsLate(seen.Clock);
        return guest.IsStartInDoubt || (hasManualTools && hadOpportunity);
    }

    // Null for a guest that went down with its node: it was not migrated, and waits only for that node's proof.
    private NodeRecord? MigrationSource(ResourceRecord guest) =>
        LastHost(guest) is { } last && (last.IsOnline || guest.MayHaveMoved) ? last : null;

    private NodeRecord? LastHost(ResourceRecord guest) =>
        guest.LastNode is { } name ? state.Nodes.GetValueOrDefault(name) : null;
}
