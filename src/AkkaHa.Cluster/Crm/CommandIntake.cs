using Akka.Actor;
using AkkaHa.Cluster.Storage;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Guard;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Decisions.Protection;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Validates and proposes the commands of operators, start guards and stopping daemons.</summary>
internal sealed class CommandIntake(
    CrmContext crm, CrmLog log, CrmObserver observer, NodeStorages storages, FollowEffects? platform, Action onProposed)
{
    public DiskInspections Inspections => field ??= new(
        crm, log, observer, storages, (submit, disks, asker) => Propose(submit, disks, asker));

    public void OnSubmit(Submit submit, IActorRef asker) =>
        Inspections.Take(submit with { Command = DiskPaths.Complete(submit.Command, storages.Definitions) }, asker);

    public void OnGuardReport(GuardReport report, IActorRef asker) => asker.Tell(log.Answer(committed =>
    {
        var (command, reply) = GuardLists.Decide(log.Projected, committed, report, log.Epoch);
        if (command is not null)
            log.Offer([command]);
        return reply;
    }));

    public void OnPermitRequest(PermitRequest request, IActorRef asker)
    {
        if (!log.HasAuthority)
        {
            asker.Tell(CrmLog.NoCrm);
            return;
        }

        var decision = StartPermits.Decide(
            log.Projected, log.Committed, request, observer.Current(), crm.Settings.Placement);
        foreach (var search in decision.Searches)
            crm.TellLrm(search.Session.Node, search);
        if (decision.Refusal is { } refusal)
            asker.Tell(new CommandRefused(refusal) { IsInputWrong = decision.IsFinal });
        else if (decision.Commands.IsEmpty)
            asker.Tell(new CommandAccepted(log.Committed.AppliedIndex));
        else
            log.Offer(decision.Commands, asker, $"start-guard@{request.Boot.Node}");
    }

    /// <summary>The daemon repeats its request, and exits once that is accepted.</summary>
    public void OnStop(StopDaemon request, IActorRef asker)
    {
        observer.Observed = DaemonStops.WithRequest(observer.Observed, request, crm.Now);
        if (!log.HasAuthority)
            return;
        var seen = observer.Current();
        if (DaemonStops.Proposal(log.Projected, request, seen) is { } stop
            && FeatureLevels.Allows(log.Projected, seen, stop))
            log.Offer([stop]);
        else if (DaemonStops.WaitsFor(log.Committed, request, seen) is { } reason)
            asker.Tell(new CommandRefused(reason));
        else
            asker.Tell(new CommandAccepted(log.Committed.AppliedIndex));
        onProposed();
    }

    private void Propose(Submit submit, DiskSights disks, IActorRef asker, bool isWritten = false)
    {
        if (!log.HasAuthority)
        {
            asker.Tell(CrmLog.NoCrm);
            return;
        }

        var (before, observed) = (log.Projected, observer.Current() with { Disks = disks });
        var signed = Submissions.Signed(submit.Command, submit.By);
        var (commands, refusal) = Submissions.Decide(before, signed, observed, crm.Settings);
        if (refusal is null && !submit.SkipsAdmission)
            refusal = AdmissionControl.Refusal(before, commands, observed, crm.Settings.Placement);
        if (refusal is null && !submit.AllowsDowntime)
            refusal = Downtime.Refusal(before, commands, observed, crm.Settings.Placement);
        if (refusal is not null)
        {
            asker.Tell(new CommandRefused(refusal) { IsInputWrong = true });
            if (DiskRefusals.Borrowings(before, signed, disks) is [_, ..] notes)
                log.Offer(notes);
            return;
        }

        if (!isWritten
            && platform?.TryHold(commands, asker, () => Propose(submit, disks, asker, isWritten: true)) == true)
            return;
        log.Offer(commands, asker, submit.By);
        observer.Observed = observer.Observed.WithArming(before, log.Leader is null ? null : log.Projected, crm.Now);
        onProposed();
    }
}
