using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using GuestStep = AkkaHa.Core.Node.Step<AkkaHa.Core.Node.GuestDriver, AkkaHa.Core.Node.GuestEffect>;

namespace AkkaHa.Core.Node;

/// <summary>
/// Executes the orders for one guest on this node, one at a time. A newer order waits for the one in progress, and
/// replaces any other that is waiting. There are three exceptions: any order aborts a migration's copying, a stop
/// aborts a start or an arrival, and an order to keep the guest running aborts a shutdown.
/// </summary>
/// <param name="Id">The resource.</param>
/// <param name="Node">This node.</param>
internal sealed partial record GuestDriver(ResourceId Id, NodeName Node)
{
    // After this time the start fails, so that another node can be tried.
    private static readonly TimeSpan HypervisorTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan HypervisorPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    // An NFSv4 server keeps a dead client's locks for its lease of 90 s and somewhat longer. A lock that outlasts this
    // timeout needs an administrator, and must not hold up the guests with a later boot order for ever.
    private static readonly TimeSpan ImageLockTimeout = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan ImageLockRetry = TimeSpan.FromSeconds(1);

    // How long the kill of a failed start's leftover is retried before an operator is needed. Commands respond slowly
    // on a host that is busy after a failover.
    private static readonly TimeSpan CleanUpTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan CleanUpPause = TimeSpan.FromSeconds(5);

    /// <summary>How long a CRM may act after its last majority round.</summary>
    public required TimeSpan AuthorityTtl { get; init; }

    /// <summary>Whether this node has learned that the cluster is disarmed.</summary>
    public bool IsDisarmed { get; init; }

    private Order? Waiting { get; init; }

    private TimeSpan KillTimeout { get; init; } = GuestTimeouts.Kill(memoryMib: 0);

    private Token Token { get; init; }

    private Guid Uuid { get; init; }

    private GuestState State { get; init; } = GuestState.Stopped;

    private int? Process { get; init; }

    private FailureCause Cause { get; init; }

    private ImmutableDictionary<int, GuestExit> ExitedMeanwhile { get; init; } = ImmutableDictionary<int, GuestExit>.Empty;

    // The continuation of the work in progress; null while idle.
    private Func<GuestDriver, object?, GuestStep>? Next { get; init; }

    private TimeSpan Now { get; init; }

    private bool IsBusy => Next is not null;

    // A stop aborts only the work in progress. Later steps that would let the guest run must check this.
    private bool IsStopPending => Waiting is Order.Stop;

    private bool IsStopWithdrawn => Waiting is Order.Start { IsConfirmation: true } or Order.Resume;

    // Whether the work in progress is a shutdown that still gives the guest time.
    private bool IsShuttingDown { get; init; }

    // Whether the last process has exited on this node's request.
    private bool WasAskedToStop { get; init; }

    // The token of the newest order that was to confirm a guest which had already exited.
    private Token? ExitedBefore { get; init; }

    // Whether HA may have migrated the guest away: true from the order until the guest runs here again.
    private bool MayBeSent { get; init; }

    /// <summary>Accepts an order that has passed the LRM's checks.</summary>
    public GuestStep Take(Order order) =>
        (IsBusy ? order.IsAbove(Token) : order.IsDue(Token, State))
            ? (this with { Token = order.Token, Cause = FailureCause.Guest, Waiting = order }).Proceed()
            : Do();

    /// <summary>Continues with the result of the work in progress, or the exception that it threw.</summary>
    public GuestStep Answer(object? answer, TimeSpan now) => Next!(this with { Now = now }, answer);

    /// <summary>Records a state that a scan has found and no order has caused.</summary>
    public GuestStep Find(LocalEffect.Found found) =>
        IsBusy ? Do() : (this with
        {
            Uuid = found.Uuid,
            Process = found.Process,
            State = found.State,
            MayBeSent = found.State != GuestState.Running,
            WasAskedToStop = false,
        }).UpdateMonitoring();

    /// <summary>
    /// A process of the guest has exited. This event and an order's result may arrive in either order, so the process
    /// id decides what it means.
    /// </summary>
    public GuestStep OnExit(GuestExit exit)
    {
        if (IsBusy)
            return (this with { ExitedMeanwhile = ExitedMeanwhile.SetItem(exit.ProcessId, exit) }).Do();
        if (Process != exit.ProcessId)
            return Do();
        if (exit.Successor is { } successor)
            return (this with { Process = successor }).UpdateMonitoring();
        if (IsHeldElsewhere(exit, State))
            return (this with { Process = null }).Do();
        var next = this with
        {
            Process = null,
            // The source's process may exit long after the guest has migrated away.
            State = exit.Reason == GuestExitReason.MigratedAway || State == GuestState.Departed
                ? GuestState.Departed
                : GuestState.Stopped,
            // A kill without an order means that the node's lease has expired.
            Cause = exit.Reason == GuestExitReason.Killed ? FailureCause.SelfFence : FailureCause.Guest,
            WasAskedToStop = exit.Reason == GuestExitReason.Stopped,
        };
        var why = exit.KillReason ?? exit.Detail;
        return next.UpdateMonitoring()
            .Then(g => g.Do(new GuestEffect.Warn($"{Id} exited: {exit.Detail}")))
            .Then(g => exit.Reason == GuestExitReason.Killed ? g.Do(WasKilled(why)) : g.Do())
            .Then(g => g.Report(g.State, exit.Detail, exit.Reason));
    }

    private GuestStep Proceed()
    {
        if (Waiting is not { } order)
            return Do();
        var next = order switch
        {
            Order.Start start => WithDefinition(start.Definition) with { Check = start.Definition.Health },
            Order.Continue arrived => WithDefinition(arrived.Definition) with { Check = arrived.Definition.Health },
            Order.Receive receive => WithDefinition(receive.Definition),
            Order.Stop { KillTimeout: { } timeout } => this with { KillTimeout = timeout },
            _ => this,
        };
        next = next with { IsHandedOver = IsHandedOver && order is Order.Complete or Order.Attest or Order.Continue };
        if (IsBusy && next.IsHandedOver && order is Order.Attest)
            return next.Report(GuestState.Starting);
        if (IsShuttingDown && IsStopWithdrawn)
            return next.Report(UnderWay(order)).Then(g => g.Do(new GuestEffect.AbortStop()));
        if (IsBusy)
            return next.Report(UnderWay(order)).Then(g => order is Order.Stop
                ? g.Do(new GuestEffect.AbortCopy(), new GuestEffect.AbortStart())
                : g.Do(new GuestEffect.AbortCopy()));
        var isAnsweredAtOnce = order is Order.Attest || (order is Order.Start or Order.Continue && State == GuestState.Running);
        return (isAnsweredAtOnce ? next.Do() : next.Report(UnderWay(order))).Then(g => (g with { Waiting = null }).Begin(order));
    }

    private GuestDriver WithDefinition(ResourceDefinition guest) =>
        this with { Uuid = guest.Uuid, KillTimeout = GuestTimeouts.Kill(guest) };

    private GuestStep Begin(Order order) => order switch
    {
        Order.Start start => Start(start),
        Order.Stop stop => Stop(stop),
        Order.Receive receive => Receive(receive),
        Order.Send send => Send(send),
        Order.Complete => HandOver(),
        Order.Continue when IsHandedOver && State == GuestState.Running => Stay(),
        Order.Continue arrived => LetArrivedRun(arrived),
        Order.Resume => RunOn(null),
        Order.Attest => Stay(),
        _ => throw new InvariantViolation($"the guest's driver does not know the order {order.GetType().Name}"),
    };

    private GuestStep Start(Order.Start order) => State switch
    {
        GuestState.Stopped or GuestState.Failed or GuestState.Departed when order.IsConfirmation =>
            (this with { ExitedBefore = order.Token }).Stay($"{Id} exited on {Node} before it was confirmed there"),
        GuestState.Running => Stay(),
        GuestState.AtSwitchOver when Process is not null => RunOn(null),
        GuestState.Incoming => KillIncomingCopy(g => g.Spawn(order)),
        _ => Spawn(order),
    };

    // "since" is the time of the first failed attempt. After a power cut the daemon may be up before the hypervisor,
    // and waiting for that is not a failure of the guest.
    private GuestStep Spawn(Order.Start order, TimeSpan? since = null) => IsStopPending ? Stay() : Ask<StartOutcome>(
        new GuestEffect.Start(order.Definition, order.Token, order.MayRestoreMemory),
        (g, outcome) => (outcome.WasKilled ? g.Do(WasKilled(outcome.Detail)) : g.Do()).Then(g =>
            outcome.HeldBy is { } holder ? g.AskAbout(holder, order, outcome)
            : outcome.Verdict is StartVerdict.Unreachable or StartVerdict.Waiting
                && g.Now - (since ?? g.Now) < HypervisorTimeout
                ? g.Report(GuestState.Starting, outcome.Detail)
                    .Then(g => g.Again(g => g.SpawnAgain(order, outcome, since ?? g.Now), HypervisorPause))
            : outcome is { Verdict: StartVerdict.DiskLocked, Guest: null } && g.Now - (since ?? g.Now) < ImageLockTimeout
                ? g.AwaitImageLock(order, outcome, since ?? g.Now)
            : g.Started(outcome)),
        (g, why) => g.StartAborted(why));

    private GuestStep AwaitImageLock(Order.Start order, StartOutcome outcome, TimeSpan since)
    {
        if (Waiting is not null)
            return Stay();
        var reason = "waits for an image lock, retrying every second (a share keeps a dead node's lock for 10 to 105 s): "
            + outcome.Detail;
        var report = new GuestReport(Id, Uuid, GuestState.Starting, Token, reason) { Cause = FailureCause.Storage };
        return Do(new GuestEffect.Report(report))
            .Then(g => g.Again(g => g.SpawnAgain(order, outcome, since), ImageLockRetry));
    }

    // A waiting stop cleans up instead, and shuts down gracefully a guest that was already running here.
    private GuestStep StartAborted(string why) => IsStopPending ? Stay() : CleanUp(why);

    // No stop order cancels the start in a disarmed cluster, which is when operators start guests manually.
    private GuestStep SpawnAgain(Order.Start order, StartOutcome last, TimeSpan since) =>
        IsDisarmed ? Started(last) : Spawn(order, since);

    /// <summary>
    /// A disk's ownership record names another guest. Only the log knows whether that guest may still run, so this asks
    /// the CRM. Without an answer, the other guest keeps the disk. A CRM deposed before this order was committed may
    /// know only of an older start, so its authority must expire first.
    /// </summary>
    private GuestStep AskAbout(OwnershipRecord holder, Order.Start order, StartOutcome outcome) => Ask<object?>(
        new GuestEffect.Wait(AuthorityTtl),
        (g, _) => g.Ask<bool?>(
            new GuestEffect.AskAbout(holder),
            (g, mayRun) => mayRun == false
                ? g.Do(new GuestEffect.Forget(holder)).Then(g => g.Spawn(order))
                : g.Started(outcome),
            (g, why) => g.CleanUp(why)),
        (g, why) => g.CleanUp(why));

    private GuestStep Started(StartOutcome outcome)
    {
        var next = this with { Cause = CauseOf(outcome.Verdict) };
        return outcome is { Runs: false, Guest: { State: RunState.Unknown } left }
            ? next.KillFailedStart(left.ProcessId, outcome.Detail, Now)
            : next.Done(
                outcome.Guest?.ProcessId,
                outcome.Runs ? GuestState.Running : outcome.Guest is null ? GuestState.Failed : GuestState.StopFailed,
                outcome.Runs ? null : outcome.Detail);
    }

    /// <summary>
    /// A failed start may have left the guest running. Kills it until it is known to be gone, so that it can start
    /// elsewhere.
    /// </summary>
    private GuestStep KillFailedStart(int process, string why, TimeSpan since) =>
        (this with { Process = process, State = GuestState.StopFailed }).Report(GuestState.Starting, why).Then(g => g.Again(
            g => g.Kill(
                (g, _) => g.Done(null, GuestState.Failed, why),
                (g, left) => g.Now - since < CleanUpTimeout
                    ? g.KillFailedStart(process, why, since)
                    : g.Done(process, GuestState.StopFailed, $"{why} {left}")),
            CleanUpPause));

    private GuestStep Stop(Order.Stop order) => State switch
    {
        GuestState.Incoming => KillIncomingCopy(g => g.Done(null, GuestState.Stopped, null)),
        // A paused guest does not react to the power button.
        GuestState.AtSwitchOver => Ask<MigrationOutcome>(
            new GuestEffect.Cancel(), (g, _) => g.ShutDown(order), (g, _) => g.ShutDown(order)),
        _ => ShutDown(order),
    };

    private GuestStep ShutDown(Order.Stop order) => IsStopWithdrawn
        ? Stay()
        : (this with { IsShuttingDown = order.Within != TimeSpan.Zero }).AwaitExit(
            new GuestEffect.ShutDown(order.Within, order.MemoryMib, order.IsPowerOff),
            (g, outcome) => (g with { WasAskedToStop = outcome.IsGone }).Stopped(order, outcome),
            (g, why) => g.IsShuttingDown && g.Waiting is not null
                ? g.Stay()
                : g.Done(g.Process, GuestState.StopFailed, why));

    private GuestStep Stopped(Order.Stop order, StopOutcome outcome) => Done(
            outcome.IsGone ? null : Process,
            !outcome.IsGone ? GuestState.StopFailed : outcome.WasLeaving ? GuestState.Departed : GuestState.Stopped,
            IsIntended(order, outcome) ? null : outcome.Detail)
        .Then(g => outcome.Verdict == StopVerdict.Killed && !IsIntended(order, outcome)
            ? g.Do(WasKilled(outcome.Detail))
            : g.Do());

    private GuestEffect.Killed WasKilled(string how) => new($"{Node} had to kill {Id}: {how}");

    // An order to stop at once intends a kill.
    private static bool IsIntended(Order.Stop order, StopOutcome outcome) =>
        outcome.Verdict is StopVerdict.Stopped or StopVerdict.NotRunning
        || (outcome.Verdict == StopVerdict.Killed && order.Within == TimeSpan.Zero);

    private GuestStep Kill(Func<GuestDriver, string, GuestStep> gone, Func<GuestDriver, string, GuestStep> left) =>
        AwaitExit(
            new GuestEffect.Kill(),
            (g, outcome) => outcome.WasLeaving
                ? g.Done(null, GuestState.Departed, outcome.Detail)
                : (outcome.IsGone ? gone : left)(g, outcome.Detail),
            left);

    /// <summary>Carries out a stop or a kill, and repeats the kill while the guest is exiting.</summary>
    private GuestStep AwaitExit(
        GuestEffect.Work work,
        Func<GuestDriver, StopOutcome, GuestStep> next,
        Func<GuestDriver, string, GuestStep> broken,
        TimeSpan? since = null)
    {
        GuestStep KillAgain(GuestDriver g, TimeSpan first) => g.AwaitExit(new GuestEffect.Kill(), next, broken, first);
        GuestStep OnOutcome(GuestDriver g, StopOutcome outcome)
        {
            var first = since ?? g.Now;
            if (outcome.IsExiting && g.Now - first < g.KillTimeout)
            {
                var pause = new GuestEffect.Wait(PollInterval);
                return g.Ask<object?>(pause, (g, _) => KillAgain(g, first), (g, _) => KillAgain(g, first));
            }

            var hasExitedMeanwhile = since is not null && outcome.Verdict == StopVerdict.NotRunning;
            var killed = outcome with { Verdict = StopVerdict.Killed, Detail = $"{Id} has exited after a kill." };
            return next(g, hasExitedMeanwhile ? killed : outcome);
        }

        return Ask<StopOutcome>(work, OnOutcome, broken);
    }

    /// <summary>Kills an incoming copy before the next step. A copy that cannot be killed may still resume.</summary>
    private GuestStep KillIncomingCopy(Func<GuestDriver, GuestStep> then) =>
        Kill((g, _) => then(g), (g, left) => g.Done(g.Process, GuestState.StopFailed, left));

    // An aborted attempt may have left an instance, which must not run while the guest is started elsewhere.
    private GuestStep CleanUp(string why) => Kill(
        (g, gone) => g.Done(null, GuestState.Failed, $"{why} {gone}"),
        (g, left) => g.Done(g.Process, GuestState.StopFailed, $"{why} {left}"));

    private GuestStep Stay(string? reason = null) => Done(Process, State, reason);

    /// <summary>Finishes the order in progress, and begins the waiting one, if any.</summary>
    private GuestStep Done(int? process, GuestState state, string? reason)
    {
        var (cause, wasAsked) = (Cause, WasAskedToStop && process is null);
        while (process is { } replaced && ExitedMeanwhile.GetValueOrDefault(replaced)?.Successor is { } successor)
            process = successor;
        if (process is { } id && ExitedMeanwhile.TryGetValue(id, out var exit))
        {
            (process, state, reason) = (null, StateAfter(exit, state), IsHeldElsewhere(exit, state) ? reason : exit.Detail);
            cause = exit.Reason == GuestExitReason.Killed ? FailureCause.SelfFence : cause;
            wasAsked = exit.Reason == GuestExitReason.Stopped;
        }

        var step = (this with
        {
            Next = null,
            IsShuttingDown = false,
            WasAskedToStop = wasAsked,
            ExitedMeanwhile = ExitedMeanwhile.Clear(),
            Process = process,
            State = state,
            Cause = cause,
            MayBeSent = MayBeSent && state != GuestState.Running,
        }).UpdateMonitoring();
        if (state is GuestState.Failed or GuestState.StopFailed && reason is not null)
            step = step.Then(g => g.Do(new GuestEffect.Warn($"the order for {Id} failed: {reason}")));
        return step.Then(g => g.Waiting is null ? g.Report(state, reason) : g.Proceed());
    }

    private static GuestState StateAfter(GuestExit exit, GuestState ordered) =>
        IsHeldElsewhere(exit, ordered) ? ordered
        : exit.Reason == GuestExitReason.MigratedAway || ordered is GuestState.Departed ? GuestState.Departed
        : ordered is GuestState.StopFailed ? GuestState.Stopped
        : GuestState.Failed;

    /// <summary>
    /// With libvirt the source exits at switchover. The guest is then paused on the target, and has not been released
    /// yet.
    /// </summary>
    private static bool IsHeldElsewhere(GuestExit exit, GuestState state) =>
        exit.Reason == GuestExitReason.MigratedAway && state == GuestState.AtSwitchOver;

    private static FailureCause CauseOf(StartVerdict verdict) => verdict switch
    {
        // These may be transient: a disk is released or appears, the gate reopens with the lease, a hypervisor comes
        // up.
        StartVerdict.DiskLocked or StartVerdict.DiskMissing or StartVerdict.NotOwned => FailureCause.Storage,
        // The only cause that uses up no attempt. The guest is placed again, since another node may be ready.
        StartVerdict.Waiting => FailureCause.SelfFence,
        StartVerdict.HostLacks => FailureCause.Capacity,
        StartVerdict.GateClosed or StartVerdict.Unreachable => FailureCause.Dependency,
        StartVerdict.Started or StartVerdict.AlreadyRunning or StartVerdict.Failed => FailureCause.Guest,
        _ => throw new InvariantViolation($"the guest's driver does not know the verdict {verdict}"),
    };

    private static GuestState UnderWay(Order order) => order switch
    {
        Order.Start or Order.Receive or Order.Continue => GuestState.Starting,
        Order.Stop => GuestState.Stopping,
        Order.Send or Order.Complete or Order.Resume or Order.Attest => GuestState.Sending,
        _ => throw new InvariantViolation($"the guest's driver does not know the order {order.GetType().Name}"),
    };

    private GuestStep Ask<T>(
        GuestEffect.Work work, Func<GuestDriver, T, GuestStep> next, Func<GuestDriver, string, GuestStep> broken) =>
        (this with { Next = (g, answer) => answer is Exception cause ? broken(g, cause.Message) : next(g, (T)answer!) })
            .Do(work);

    /// <summary>Retries a step after a pause, unless a newer order has arrived.</summary>
    private GuestStep Again(Func<GuestDriver, GuestStep> step, TimeSpan? pause = null)
    {
        GuestStep GoOn(GuestDriver g) => g.Waiting is null ? step(g) : g.Stay();
        return Waiting is null
            ? Ask<object?>(new GuestEffect.Wait(pause ?? PollInterval), (g, _) => GoOn(g), (g, _) => GoOn(g))
            : Stay();
    }

    private GuestStep Report(GuestState state, string? reason = null, GuestExitReason? exit = null) =>
        Do(new GuestEffect.Report(new GuestReport(Id, Uuid, state, Token, reason)
        {
            Address = state == GuestState.Incoming ? Address : null,
            SentPercent = state == GuestState.Sending ? SentPercent : null,
            // Otherwise the order would look like a copy, and the guest running elsewhere like a split brain.
            KnowsNoCopy = state is GuestState.Stopping or GuestState.Sending
                && State is GuestState.Stopped or GuestState.Failed or GuestState.Departed or GuestState.Incoming,
            EndedEarlier = ExitedBefore == Token,
            IsShutDown = state == GuestState.Stopped && exit == GuestExitReason.GuestShutdown,
            WasAskedToStop = WasAskedToStop && state is GuestState.Stopped or GuestState.Failed,
            IsMovedByHand = state == GuestState.Departed && !MayBeSent,
            IsHandedOver = IsHandedOver,
            IsStartingUp = state == GuestState.Running && IsStartingUp,
            Cause = state is GuestState.Failed or GuestState.Stopped ? Cause : FailureCause.Guest,
        }));

    private GuestStep Do(params ImmutableList<GuestEffect> effects) => new(this, effects);
}
