using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using GuestStep = AkkaHa.Core.Node.Step<AkkaHa.Core.Node.GuestDriver, AkkaHa.Core.Node.GuestEffect>;

namespace AkkaHa.Core.Node;

/// <content>Live migration, as the source or the target.</content>
internal sealed partial record GuestDriver
{
    // The source has sent everything, so the target only has to load the state of the guest's devices.
    private static readonly TimeSpan ArrivalTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Progress is reported in steps of this many percent of the guest's memory.</summary>
    private const int ProgressStep = 10;

    public bool Receives { get; init; }

    public bool Migrates { get; init; }

    private string? Address { get; init; }

    private Order.Receive? Awaited { get; init; }

    // Whether the source has notified the target to resume the guest. Any order outside that migration clears it.
    private bool IsHandedOver { get; init; }

    // The percentage sent; null while nothing is being sent.
    private int? Sent { get; init; }

    private string? Tuning { get; init; }

    private int? SentPercent => Sent > 0 ? Sent : null;

    private bool MayMove => Migrates && State is GuestState.AtSwitchOver or GuestState.Running;

    public GuestStep Progress(MigrationProgress progress)
    {
        if (Sent is not { } sent || Waiting is not null || progress.TotalBytes <= 0)
            return Do();
        // Dirty pages are sent again, so progress is measured by what remains, not by what was sent.
        var percent = (int)(100 * (progress.TotalBytes - progress.RemainingBytes) / progress.TotalBytes);
        return percent < sent + ProgressStep && progress.Tuning == Tuning
            ? Do()
            : (this with { Sent = percent, Tuning = progress.Tuning }).Report(GuestState.Sending, progress.Tuning);
    }

    /// <summary>On the source: the hypervisor has sent all of the guest, and will never resume this copy.</summary>
    public GuestStep OnMigratedAway(Order.Send order) =>
        // Any later order means that the migration is being aborted.
        order.Target is { } target && Sent is not null && Token == order.Token
            ? (this with { IsHandedOver = true }).Do(new GuestEffect.NotifyTarget(new SourceLeft(target, Id, Token)))
                .Then(g => g.Report(GuestState.Sending))
            : Do();

    /// <summary>On the target: resumes the guest, unless another order has followed the one to receive it.</summary>
    public GuestStep Arrive(SourceLeft notice) =>
        !IsBusy && State == GuestState.Incoming
        && Awaited is { } order && order.Token == notice.Token && Token == notice.Token
            ? (this with { IsHandedOver = true, Check = order.Definition.Health }).Report(GuestState.Starting).Then(g =>
                g.Ask<StartOutcome>(
                    new GuestEffect.Resume(order.Definition, order.Token),
                    (g, outcome) => g.Started(outcome),
                    (g, why) => g.StartAborted(why)))
            : Do();

    private GuestStep Receive(Order.Receive order) => State switch
    {
        GuestState.Running or GuestState.AtSwitchOver =>
            Stay($"{Id} cannot be received: it already has an instance on {Node}"),
        GuestState.Incoming => KillIncomingCopy(g => g.Prepare(order)),
        _ => Prepare(order),
    };

    private GuestStep Prepare(Order.Receive order) => !Receives
        ? Done(null, GuestState.Failed, $"the hypervisor on {Node} does not support incoming migration")
        : Ask<IncomingOutcome>(
            new GuestEffect.Prepare(order.Definition, order.Token),
            (g, incoming) =>
            {
                var process = incoming.Outcome.Guest?.ProcessId;
                return (g with { Address = incoming.Address, Awaited = order }).Done(
                    process,
                    incoming.Address is not null ? GuestState.Incoming
                    : process is null ? GuestState.Failed
                    : incoming.Outcome.Guest is { State: RunState.Running } ? GuestState.Running
                    : GuestState.StopFailed,
                    incoming.Address is not null ? null : incoming.Outcome.Detail);
            },
            (g, why) => g.CleanUp(why));

    private GuestStep Send(Order.Send order) => State != GuestState.Running || !Migrates
        ? Stay(Migrates ? null : $"the hypervisor on {Node} does not support live migration")
        : (this with { Sent = 0, Tuning = null, MayBeSent = true }).Ask<MigrationOutcome>(
            new GuestEffect.Send(order),
            (g, outcome) => (g with { Sent = null }).Copied(outcome),
            (g, why) => (g with { Sent = null }).RunOn(why));

    private GuestStep Copied(MigrationOutcome outcome) =>
        outcome.Stage != MigrationStage.AtSwitchOver ? NotSent(outcome.Detail)
        // There may be no order to complete, since the CRM relies on the target's report.
        : IsHandedOver ? KillSource()
        : Done(Process, GuestState.AtSwitchOver, null);

    // The source's process never runs the guest again by itself, whether or not the kill succeeds.
    private GuestStep KillSource() => Ask<StopOutcome>(
        new GuestEffect.Kill(),
        (g, outcome) => outcome.IsGone
            ? g.Done(null, GuestState.Departed, null)
            : g.Done(g.Process, GuestState.Departed, outcome.Detail),
        (g, why) => g.Done(g.Process, GuestState.Departed, why));

    // Records the cause. The CRM often learns first that the target has exited, which is only the consequence.
    private GuestStep NotSent(string reason) =>
        (Waiting is null ? Do(new GuestEffect.NotSent(reason)) : Do()).Then(g => g.RunOn(reason));

    private GuestStep HandOver() => !MayMove
        ? Stay()
        : Ask<MigrationOutcome>(
            new GuestEffect.Complete(),
            (g, outcome) => g.Settle(outcome, g => g.HandOver()),
            (g, _) => g.Again(g => g.HandOver()));

    /// <summary>Resumes the guest here, unless the target already has it, which only the hypervisor knows.</summary>
    /// <param name="reason">Why the migration failed; null if it was aborted on purpose.</param>
    private GuestStep RunOn(string? reason)
    {
        GuestStep Retry(GuestDriver g) => g.RunOn(reason);
        return !MayMove
            ? Stay(reason)
            : Ask<MigrationOutcome>(
                new GuestEffect.AskStage(),
                (g, outcome) => outcome.Stage is MigrationStage.Copying or MigrationStage.AtSwitchOver
                    ? g.Ask<MigrationOutcome>(
                        new GuestEffect.Cancel(), (g, cancelled) => g.Settle(cancelled, Retry, reason), (g, _) => g.Again(Retry))
                    : g.Settle(outcome, Retry, reason),
                (g, _) => g.Again(Retry));
    }

    /// <summary>Finishes the order if the migration has ended, and otherwise polls again.</summary>
    private GuestStep Settle(
        MigrationOutcome outcome, Func<GuestDriver, GuestStep> again, string? reason = null) => outcome.Stage switch
        {
            MigrationStage.Completed when State == GuestState.AtSwitchOver => KillSource(),
            // A guest that arrived by migration still reports that migration as completed.
            MigrationStage.None or MigrationStage.Failed or MigrationStage.Completed =>
                Done(Process, GuestState.Running, reason ?? (outcome.Stage == MigrationStage.Failed ? outcome.Detail : null)),
            MigrationStage.Unknown when Process is { } process && ExitedMeanwhile.ContainsKey(process) =>
                Done(Process, GuestState.Stopped, outcome.Detail),
            MigrationStage.Unknown or MigrationStage.Copying or MigrationStage.AtSwitchOver => Again(again),
            _ => throw new InvariantViolation($"the stage {outcome.Stage} of a migration is not known"),
        };

    /// <summary>
    /// Resumes a guest that has arrived. The source may report before the target has loaded the last state, so this
    /// polls. A copy that a dead source left incomplete never arrives, and is killed. Only the hypervisor's state is
    /// used, since a restarted daemon reports a paused copy as running.
    /// </summary>
    private GuestStep LetArrivedRun(Order.Continue order, TimeSpan? since = null) => !Receives
        ? Stay()
        : Ask<RunningGuest?>(
            new GuestEffect.QueryState(),
            (g, guest) => guest switch
            {
                null => g.Done(null, GuestState.Failed, $"the incoming copy of {Id} on {Node} is gone"),
                _ when g.IsStopPending => g.Stay(),
                { State: RunState.Arrived or RunState.Paused or RunState.Running } =>
                    g.Ask<StartOutcome>(
                        new GuestEffect.Continue(order.Definition, order.Token),
                        (g, outcome) => g.Started(outcome),
                        (g, why) => g.StartAborted(why)),
                { State: RunState.Incoming or RunState.Unknown } when g.Now - (since ?? g.Now) < ArrivalTimeout =>
                    g.Again(g => g.LetArrivedRun(order, since ?? g.Now)),
                _ => g.CleanUp($"{Id} was not transferred completely to {Node}."),
            },
            (g, _) => g.Again(g => g.LetArrivedRun(order, since)));
}
