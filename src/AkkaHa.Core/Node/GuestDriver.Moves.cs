using AkkaHa.Core.Model;
using GuestStep = AkkaHa.Core.Node.Step<AkkaHa.Core.Node.GuestDriver, AkkaHa.Core.Node.GuestEffect>;

namespace AkkaHa.Core.Node;

/// <content>The guest's part in a live migration, on either side.</content>
internal sealed partial record GuestDriver
{
    // The source has sent everything, so the target only has to load the state of the guest's devices.
    private static readonly TimeSpan ArrivalTimeout = TimeSpan.FromMinutes(1);

    /// <summary>So many percent of a guest's memory are worth a further report.</summary>
    private const int ProgressStep = 10;

    /// <summary>Whether this node receives guests.</summary>
    public bool Receives { get; init; }

    /// <summary>Whether the hypervisor moves running guests.</summary>
    public bool Migrates { get; init; }

    private string? Address { get; init; }

    private Order.Receive? Awaited { get; init; }

    // Whether the source has told the target to resume the guest. It holds until an order that is not of that migration.
    private bool IsHandedOver { get; init; }

    // How much has been sent; null while nothing is being sent.
    private int? Sent { get; init; }

    private string? Tuning { get; init; }

    private int? SentPercent => Sent > 0 ? Sent : null;

    private bool MayMove => Migrates && Stand is GuestState.AtSwitchOver or GuestState.Running;

    /// <summary>So much of the guest has been copied.</summary>
    public GuestStep Progress(MigrationProgress progress)
    {
        if (Sent is not { } sent || Waiting is not null || progress.TotalBytes <= 0)
            return Do();
        // What the guest changes is sent again: what is left tells how far it is, not what was sent.
        var percent = (int)(100 * (progress.TotalBytes - progress.RemainingBytes) / progress.TotalBytes);
        return percent < sent + ProgressStep && progress.Tuning == Tuning
            ? Do()
            : (this with { Sent = percent, Tuning = progress.Tuning }).Tell(GuestState.Sending, progress.Tuning);
    }

    /// <summary>On the source: the hypervisor has sent all of the guest, and will never resume this copy.</summary>
    public GuestStep Left(Order.Send order) =>
        // Any later order means that the migration is being given up.
        order.Target is { } target && Sent is not null && Token == order.Token
            ? (this with { IsHandedOver = true }).Do(new GuestEffect.TellTarget(new SourceLeft(target, Id, Token)))
                .Then(g => g.Tell(GuestState.Sending))
            : Do();

    /// <summary>On the target: resumes the guest, unless another order has come since the one to receive it.</summary>
    public GuestStep Arrive(SourceLeft word) =>
        !IsBusy && Stand == GuestState.Incoming && Awaited is { } order && order.Token == word.Token && Token == word.Token
            ? (this with { IsHandedOver = true, Check = order.Definition.Health }).Tell(GuestState.Starting).Then(g =>
                g.Ask<StartOutcome>(
                    new GuestEffect.Resume(order.Definition, order.Token),
                    (g, outcome) => g.Started(outcome),
                    (g, why) => g.StartBrokeOff(why)))
            : Do();

    private GuestStep Receive(Order.Receive order) => Stand switch
    {
        GuestState.Running or GuestState.AtSwitchOver =>
            Stay($"{Id} cannot be received: it already has an instance on {Node}"),
        GuestState.Incoming => EndCopy(g => g.Prepare(order)),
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

    private GuestStep Send(Order.Send order) => Stand != GuestState.Running || !Migrates
        ? Stay(Migrates ? null : $"the hypervisor on {Node} does not support live migration")
        : (this with { Sent = 0, Tuning = null, MayBeSent = true }).Ask<MigrationOutcome>(
            new GuestEffect.Send(order),
            (g, outcome) => (g with { Sent = null }).Copied(outcome),
            (g, why) => (g with { Sent = null }).RunOn(why));

    private GuestStep Copied(MigrationOutcome outcome) =>
        outcome.Stage != MigrationStage.AtSwitchOver ? NotSent(outcome.Detail)
        // No order to complete may follow: the CRM takes the target's word for it.
        : IsHandedOver ? EndSource()
        : Done(Process, GuestState.AtSwitchOver, null);

    // What is left is a shell that never runs again by itself; whether it can be killed changes nothing about that.
    private GuestStep EndSource() => Ask<StopOutcome>(
        new GuestEffect.Kill(),
        (g, outcome) => outcome.IsGone ? g.Done(null, GuestState.Departed, null) : g.Done(g.Process, GuestState.Departed, outcome.Detail),
        (g, why) => g.Done(g.Process, GuestState.Departed, why));

    // The CRM often hears first that the destination has exited, which is only the consequence.
    private GuestStep NotSent(string reason) =>
        (Waiting is null ? Do(new GuestEffect.NotSent(reason)) : Do()).Then(g => g.RunOn(reason));

    private GuestStep HandOver() => !MayMove
        ? Stay()
        : Ask<MigrationOutcome>(new GuestEffect.Complete(), (g, outcome) => g.Settle(outcome, g => g.HandOver()), (g, _) => g.Again(g => g.HandOver()));

    /// <summary>The guest runs on here, unless the destination has it already: only the hypervisor knows.</summary>
    /// <param name="reason">Why the migration did not come to its end; null if it was told to end.</param>
    private GuestStep RunOn(string? reason)
    {
        GuestStep Retry(GuestDriver g) => g.RunOn(reason);
        return !MayMove
            ? Stay(reason)
            : Ask<MigrationOutcome>(
                new GuestEffect.AskStage(),
                (g, outcome) => outcome.Stage is MigrationStage.Copying or MigrationStage.AtSwitchOver
                    ? g.Ask<MigrationOutcome>(new GuestEffect.Cancel(), (g, gaveUp) => g.Settle(gaveUp, Retry, reason), (g, _) => g.Again(Retry))
                    : g.Settle(outcome, Retry, reason),
                (g, _) => g.Again(Retry));
    }

    /// <summary>The migration has come to an end, or whether it has must be looked at again.</summary>
    private GuestStep Settle(MigrationOutcome outcome, Func<GuestDriver, GuestStep> again, string? reason = null) => outcome.Stage switch
    {
        MigrationStage.Completed when Stand == GuestState.AtSwitchOver => EndSource(),
        // A guest that arrived by a migration still knows of that one.
        MigrationStage.None or MigrationStage.Failed or MigrationStage.Completed =>
            Done(Process, GuestState.Running, reason ?? (outcome.Stage == MigrationStage.Failed ? outcome.Detail : null)),
        MigrationStage.Unknown when Process is { } process && EndedMeanwhile.ContainsKey(process) => Done(Process, GuestState.Stopped, outcome.Detail),
        MigrationStage.Unknown or MigrationStage.Copying or MigrationStage.AtSwitchOver => Again(again),
        _ => throw new InvariantViolation($"the stage {outcome.Stage} of a migration is not known"),
    };

    /// <summary>
    /// Lets a guest that arrived run. The source's answer may come before its last state is read in here; what a dead source left incomplete
    /// never gets there, and is ended. One that a restarted daemon found here paused is said to run until now, so only the hypervisor is asked.
    /// </summary>
    private GuestStep LetArrivedRun(Order.Continue order, TimeSpan? since = null) => !Receives
        ? Stay()
        : Ask<RunningGuest?>(
            new GuestEffect.Look(),
            (g, guest) => guest switch
            {
                null => g.Done(null, GuestState.Failed, $"the incoming copy of {Id} on {Node} is gone"),
                _ when g.IsCalledBack => g.Stay(),
                { State: RunState.Arrived or RunState.Paused or RunState.Running } =>
                    g.Ask<StartOutcome>(new GuestEffect.Continue(order.Definition, order.Token), (g, outcome) => g.Started(outcome), (g, why) => g.StartBrokeOff(why)),
                { State: RunState.Incoming or RunState.Unknown } when g.Now - (since ?? g.Now) < ArrivalTimeout =>
                    g.Again(g => g.LetArrivedRun(order, since ?? g.Now)),
                _ => g.CleanUp($"{Id} was not transferred completely to {Node}."),
            },
            (g, _) => g.Again(g => g.LetArrivedRun(order, since)));
}
