using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;
using Turn = (
    AkkaHa.Core.Decisions.Failures.FenceOperation Next,
    System.Collections.Immutable.ImmutableList<AkkaHa.Core.Decisions.Failures.FenceStep> Steps);

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// One attempt to fence a node, trying its fence levels in order. All devices of a level must confirm the power-off,
/// and are then read again in one round, because two power supplies may have been off at different times. That round
/// is judged by <see cref="PowerEvidence"/> and cross-checked by a <see cref="LivenessPoll"/>. The target is not off
/// while its daemon or its host responds. When every level has failed, the attempt starts over after a pause.
/// </summary>
/// <param name="Self">The node that fences.</param>
/// <param name="Target">The node to fence.</param>
/// <param name="Levels">The device names of each level.</param>
/// <param name="RetryMin">The first pause.</param>
/// <param name="RetryMax">The longest pause.</param>
internal sealed record FenceOperation(
    NodeName Self, NodeName Target, ImmutableList<ImmutableList<string>> Levels, TimeSpan RetryMin, TimeSpan RetryMax)
{
    /// <summary>The devices in <see cref="Levels"/> that may switch an outlet instead of the host itself.</summary>
    public ImmutableHashSet<string> Outlets { get; init; } = [];

    /// <summary>The devices in <see cref="Levels"/> that remove the target's key from a SCSI reservation.</summary>
    public ImmutableHashSet<string> Reservations { get; init; } = [];

    public UnloggedNodes Unlogged { get; private init; } = new([], [], IsResumed: false);

    private FenceState State { get; init; } = new FenceState.Waiting(0);

    private ImmutableDictionary<int, LevelFindings> Findings { get; init; } = [];

    // The latest poll. It is no state, because after a restart a stale device reply can change the state while it runs.
    private LivenessPoll Poll { get; init; } = new(Round: 0, Level: 0, [], [], [], WasTargetReachable: false);

    // When the host last responded, and since when its own BMC has read off while connections were refused.
    private (TimeSpan? AnsweredAt, TimeSpan? DisputedSince) Host { get; init; }

    private Setbacks Failed { get; init; } = new(RetryMin);

    /// <summary>What an operator can do about a lost node that nothing proves off.</summary>
    public static string Remedy(NodeName node) =>
        $"make sure that {node} is powered off, then run: akkaha fence confirm {node} --i-know-it-is-off";

    /// <summary>Begins by polling the unlogged nodes, before anything is switched.</summary>
    public Turn Begin(FenceTask fence, IEnumerable<NodeName> configured)
    {
        var unlogged = configured.ToImmutableSortedSet()
            .Except(fence.Observers).Except(fence.Lost).Except(fence.Offline).Remove(Self).Remove(Target);
        return (this with { Unlogged = new(unlogged, [], fence.IsResumed) },
            unlogged.IsEmpty ? [] : [new FenceStep.Poll(unlogged, Round: 0)]);
    }

    /// <summary>Begins the step that is due. No device is used after the CRM's authority has ended.</summary>
    public Turn Proceed(FenceView view, TimeSpan until)
    {
        if (State is not FenceState.Waiting(var level, var notBefore) || view.Now < notBefore || view.Now > until)
            return (this, []);
        while (Of(level).IsBanned)
            level++;
        var next = Enter(new FenceState.Trying(level));
        if (Of(level).IsSuspect || !Of(level).OutletsOff.IsEmpty)
            return next.Read(level, view);
        if (level >= Levels.Count)
            return Pause(view, []);
        return view.Refusals[level] is { } refusal
            ? Fail(level, refusal, view)
            : (next, [
                new FenceStep.Report($"{Title(level)}: {Names(level)} is powering {Target} off{Failed.Last}"),
                new FenceStep.Switch(level)]);
    }

    /// <summary>All devices of a level have finished the power-off.</summary>
    public Turn Switched(int level, ImmutableList<FenceReading> readings, FenceView view)
    {
        if (State is FenceState.Waiting)
            return (this, []);
        var evidence = new PowerEvidence(Target, readings);
        return evidence.Objections.FirstOrDefault() is { } failed
            ? With(level, Of(level) with { IsStillOn = Of(level).IsStillOn || evidence.SignOfPower is not null })
                .Fail(level, failed.Detail, view)
            : Read(level, view);
    }

    /// <summary>
    /// A relaying member has replied with readings, those of the level first, or with a nonzero permit and no readings.
    /// The order is then repeated with that permit, unless the CRM's authority has expired.
    /// </summary>
    public Turn Relayed(
        int level, bool isReading, long permit, ImmutableList<FenceReading> readings, FenceView view, TimeSpan until)
    {
        // Devices of other levels can only refute the proof, by reading on.
        var counted = readings.Where((reading, i) => i < Levels[level].Count || reading.IsOn);
        return permit != 0 && view.Now <= until ? (this, [new FenceStep.Permit(level, permit)])
            : readings.IsEmpty ? Fail(level, "this CRM has no quorum", view)
            : isReading ? WasRead(level, new PowerEvidence(Target, [.. counted]), [], view)
            : Switched(level, readings, view);
    }

    /// <summary>A level was read. <paramref name="readOff"/> holds the other nodes that read off with it.</summary>
    public Turn WasRead(int level, PowerEvidence evidence, ImmutableSortedSet<NodeName> readOff, FenceView view)
    {
        // A reply to an aborted attempt. This one does not know yet which other nodes the devices may have read.
        if (State is FenceState.Waiting)
            return (this, []);
        // A host without a key cannot write although it is on. Each node registers its own key, so none are crossed.
        if (Levels[level].TrueForAll(Reservations.Contains))
        {
            return evidence.Readings.Take(Levels[level].Count).FirstOrDefault(key => !key.IsOff) is { } kept
                ? Fail(level, $"on a second check, {kept.Detail}", view)
                : Prove(level);
        }

        var disputedSince = Host.DisputedSince ?? view.Now;
        var settledAt = disputedSince + HostAnswers.BmcSettling;
        var objection = evidence.Objections.FirstOrDefault();
        return evidence.Verdict switch
        {
            PowerVerdict.Disputed when view.Now < settledAt => (this with { Host = (Host.AnsweredAt, disputedSince) })
                .WaitUntil(settledAt, $"{objection!.Detail} Querying the BMC again in a few seconds"),
            PowerVerdict.Off or PowerVerdict.Disputed => ReadsOff(level, readOff, view),
            PowerVerdict.Contradicted => Contradict(level, view),
            // The node that was powered off instead of the target is on again, and must not be hit repeatedly.
            PowerVerdict.On or PowerVerdict.Inconclusive => BanIf(level, Of(level).IsSuspect && objection!.IsOn)
                .Fail(level, $"on a second check, {objection!.Detail}", view),
            var other => throw new InvariantViolation($"{other} is no known verdict"),
        };
    }

    /// <summary>A node has replied to a liveness poll.</summary>
    public Turn Answered(NodeName node, int round)
    {
        if (round != Poll.Round || State is FenceState.Proven)
            return (this, []);
        if (round == 0)
            return (this with { Unlogged = Unlogged with { Answering = Unlogged.Answering.Add(node) } }, []);
        var next = this with { Poll = Poll with { Awaited = Poll.Awaited.Remove(node) } };
        return Poll.Awaited.Contains(node) && next.Poll.IsPassed ? next.Prove(Poll.Level) : (next, []);
    }

    /// <summary>The liveness poll has timed out. By now a node that was powered off has fallen silent.</summary>
    public Turn PollEnded(int round, FenceView view)
    {
        if (round != Poll.Round || round == 0 || State is FenceState.Proven)
            return (this, []);
        if (Poll.WasTargetReachable && view.IsTargetReachable)
            return Suspect(
                Poll.Level,
                $"{Target} responds: the device controls another machine or only one of two power supplies. "
                + $"Guests wait until {Target} is really off",
                view);
        var next = this with { Poll = Poll with { Silent = Poll.Awaited, Awaited = [] } };
        return Poll.Awaited.IsSubsetOf(Poll.ReadOff)
            ? next.Prove(Poll.Level)
            : (next, [new FenceStep.Identify(Poll.Level)]);
    }

    /// <summary>A level's devices were asked which host they control, and all named the target or not.</summary>
    public Turn Identified(int level, bool isTarget, FenceView view)
    {
        if (isTarget)
            return Prove(level);
        var silent = string.Join(", ", Poll.Silent);
        var wasAbsent = Poll.Silent.Overlaps(LivenessPoll.Absent(level, view));
        return Suspect(
            level,
            $"{silent} {(wasAbsent ? "is also unreachable" : "just became unreachable")}. "
            + $"If cables or addresses are crossed, that node is off and {Target} is still running. "
            + $"Guests wait until {silent} responds or its own devices report it as off",
            view);
    }

    /// <summary>The devices of a level could not be used.</summary>
    public Turn Fail(int level, string reason, FenceView view)
    {
        var failure = $"{Title(level)} failed: {reason}";
        var next = With(level, Of(level) with { OutletsOff = [] }).GoTo(level + 1) with
        {
            Failed = Failed with { Last = $"; before that, {failure}" },
            Host = (Host.AnsweredAt, null),
        };
        ImmutableList<FenceStep> steps =
        [
            new FenceStep.Record($"fence {Title(level)} ({Names(level)}) failed: {reason}", IsExhausted: false),
            new FenceStep.Report(failure),
        ];
        return level + 1 < Levels.Count ? (next, steps) : next.Pause(view, steps);
    }

    /// <summary>Reads a switched level and the devices of all possibly silent nodes in one round.</summary>
    private Turn Read(int level, FenceView view)
    {
        // Once outlets read off, later levels that read the host's own power are read too. If two nodes' cords are
        // swapped on one PDU, all outlets of a node read off while both hosts keep running.
        bool IsUntriedBmc(int other) => !Of(level).OutletsOff.IsEmpty && other > level
            && view.Refusals[other] is null && !Levels[other].TrueForAll(Outlets.Contains);
        var against = Enumerable.Range(0, Levels.Count).Where(l => l != level && (Of(l).IsStillOn || IsUntriedBmc(l)));
        var others = Poll.Silent.Union(view.Fence.Lost).Union(view.Fence.Offline);
        return (this, [new FenceStep.Read(level, others) { Against = [.. against] }]);
    }

    private Turn ReadsOff(int level, ImmutableSortedSet<NodeName> readOff, FenceView view)
    {
        if (view.Now - Host.AnsweredAt < HostAnswers.RunDown)
            return Fail(level, $"the host of {Target} responded a moment ago", view);
        if (!Levels[level].Exists(Outlets.Contains))
            return PollOthers(level, readOff, view);
        var findings = Of(level).WithOutletsOff(readOff.Add(Target), view.Now);
        return view.Now >= findings.RunDownAt
            ? With(level, findings).PollOthers(level, readOff, view)
            : With(level, findings).WaitUntil(
                findings.RunDownAt,
                $"{Names(level)} reports {Target} as off; checking again because the host may keep running briefly");
    }

    private Turn PollOthers(int level, ImmutableSortedSet<NodeName> readOff, FenceView view)
    {
        // A node that replies now had power during the reading: no host boots that fast.
        var absent = LivenessPoll.Absent(level, view);
        var awaited = view.Fence.Observers.Union(Unlogged.Answering).Union(absent)
            .Except(absent.Intersect(readOff)).Remove(Target).Remove(Self);
        var poll = new LivenessPoll(Poll.Round + 1, level, awaited, readOff, Poll.Silent, view.IsTargetReachable);
        var next = this with { Poll = poll };
        return poll.IsPassed ? next.Prove(level) : (next, [new FenceStep.Poll(awaited, poll.Round)]);
    }

    /// <summary>
    /// A level reads off while the host responds. If that lasts, its devices are distrusted, so that they cannot prove
    /// the host off later when it is only partitioned.
    /// </summary>
    private Turn Contradict(int level, FenceView view)
    {
        var since = Of(level).ContradictedSince ?? view.Now;
        var isWrong = view.Now - since >= HostAnswers.RunDown;
        var (next, steps) = (this with { Host = (view.Now, Host.DisputedSince) })
            .With(level, Of(level) with { ContradictedSince = since }).BanIf(level, isWrong)
            .Fail(level, $"{Names(level)} reports power off, but a host responds at the address of {Target}", view);
        var why = $"it reports {Target} as off, but the host of {Target} responds";
        return (next, !isWrong ? steps : steps.AddRange(Levels[level].Select(
            name => new FenceStep.Distrust(new JudgeDevice(Target, Proof.DeviceOf(name), IsBelieved: false, why)))));
    }

    /// <summary>A level's "off" is not trusted yet. The level will be read again, but no longer switched.</summary>
    private Turn Suspect(int level, string objection, FenceView view)
    {
        var warning = $"{Names(level)} reports {Target} as off, but {objection}";
        ImmutableList<FenceStep> steps = [new FenceStep.Report($"{warning}; or {Remedy(Target)}", NeedsOperator: true)];
        if (Failed.Warning != warning)
            steps = steps.Insert(0, new FenceStep.Record(warning, IsExhausted: false));
        var next = With(level, Of(level) with { IsSuspect = true }) with { Failed = Failed with { Warning = warning } };
        // The next level may be wired correctly. After the last, start over by reading the first.
        return (level + 1 < Levels.Count ? next.GoTo(level + 1) : next.GoTo(0, view.Now + RetryMin), steps);
    }

    private Turn Pause(FenceView view, ImmutableList<FenceStep> before)
    {
        var status = Levels.IsEmpty
            ? $"{Target} has no fence device configured on {Self}"
            : FormattableString.Invariant($"every level failed; retrying in {Failed.Pause.TotalSeconds:0.#} s");
        var text = $"{status}{Failed.Last}; {Remedy(Target)}";
        var steps = before.Add(new FenceStep.Report(text, NeedsOperator: true));
        if (!Failed.IsExhausted)
            steps = steps.Add(new FenceStep.Record(
                $"{Target} could not be fenced, and its guests are waiting: {text}", IsExhausted: true));
        var longer = TimeSpan.FromTicks(Math.Min(Failed.Pause.Ticks * 2, RetryMax.Ticks));
        var next = this with { Failed = Failed with { IsExhausted = true, Pause = longer } };
        return (next.GoTo(0, view.Now + Failed.Pause), steps);
    }

    private Turn Prove(int level) => (Enter(new FenceState.Proven()),
        [new FenceStep.Prove(Names(level)), new FenceStep.Report($"proven off by {Names(level)}")]);

    private Turn WaitUntil(TimeSpan time, string why) =>
        (State is FenceState.Trying(var level) ? GoTo(level, time) : this, [new FenceStep.Report(why)]);

    // Without a new time, a pause that has begun still holds.
    private FenceOperation GoTo(int level, TimeSpan? notBefore = null) =>
        Enter(new FenceState.Waiting(level, notBefore ?? (State as FenceState.Waiting)?.NotBefore ?? default));

    private FenceOperation Enter(FenceState state) => State is FenceState.Proven ? this : this with { State = state };

    private LevelFindings Of(int level) => Findings.GetValueOrDefault(level) ?? new LevelFindings();

    private FenceOperation With(int level, LevelFindings found) =>
        this with { Findings = Findings.SetItem(level, found) };

    private FenceOperation BanIf(int level, bool isWrong) =>
        isWrong ? With(level, Of(level) with { IsBanned = true }) : this;

    private string Names(int level) => string.Join(Proof.And, Levels[level]);

    private static string Title(int level) => FormattableString.Invariant($"level {level + 1}");

    // The next pause, and what was reported to operators, so that no event is recorded twice.
    private sealed record Setbacks(TimeSpan Pause, string Last = "", string Warning = "", bool IsExhausted = false);
}
