using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// One attempt to fence a node, trying its fence levels in order. All devices of a level must confirm the power-off,
/// and are then read again in one round, because two power supplies may have been off at different times. When every
/// level has failed, the attempt starts over after a pause.
/// </summary>
/// <remarks>
/// A device with crossed cables powers off another node and truthfully reads "off". So once a level reads off, all
/// other nodes are polled: a node that replies has power. For a silent node, its own devices must read off in the same
/// round, or the proof waits. This includes nodes that were already lost or offline, since a device may read one of
/// them without having switched anything. The target is not off while its daemon or its host responds.
/// </remarks>
/// <param name="Self">The node that fences.</param>
/// <param name="Target">The node to fence.</param>
/// <param name="Levels">The device names of each level.</param>
/// <param name="RetryMin">The first pause.</param>
/// <param name="RetryMax">The longest pause.</param>
internal sealed record FenceOperation(
    NodeName Self, NodeName Target, ImmutableList<ImmutableList<string>> Levels, TimeSpan RetryMin, TimeSpan RetryMax)
{
    /// <summary>A polled node that has not replied within this time counts as silent.</summary>
    public static readonly TimeSpan PollTimeout = TimeSpan.FromSeconds(1);

    private const int MaxRelays = 2;

    /// <summary>The devices in <see cref="Levels"/> that may switch an outlet instead of the host itself.</summary>
    public ImmutableHashSet<string> Outlets { get; init; } = [];

    private OutletReadings OutletsRead { get; init; } = new();

    private int Level { get; init; }

    private bool IsBusy { get; init; }

    private bool IsProven { get; init; }

    private bool IsExhausted { get; init; }

    private TimeSpan PauseNow { get; init; } = RetryMin;

    private TimeSpan NotBefore { get; init; }

    private string LastFailure { get; init; } = "";

    // Levels that read off while another node fell silent. They are only read from then on, and banned if they read on.
    private ImmutableSortedSet<int> SuspectLevels { get; init; } = [];

    private ImmutableSortedSet<int> Banned { get; init; } = [];

    // The nodes whose condition is not in the log: arbiters, and configured nodes that were never admitted.
    private ImmutableSortedSet<NodeName> Unlogged { get; init; } = [];

    // The unlogged nodes that have replied since the attempt began.
    private ImmutableSortedSet<NodeName> Answering { get; init; } = [];

    // A resumed attempt may already have switched off an unlogged node in place of the target, even one without devices of its own.
    private bool IsResumed { get; init; }

    private ImmutableSortedSet<NodeName> Awaited { get; init; } = [];

    private ImmutableSortedSet<NodeName> ReadOff { get; init; } = [];

    private ImmutableSortedSet<NodeName> Silent { get; init; } = [];

    private int PolledLevel { get; init; }

    private int Round { get; init; }

    private string LastWarning { get; init; } = "";

    // Whether the target responded when its devices read off.
    private bool IsTargetReachable { get; init; }

    // Since when each level has read off while the host responded.
    private ImmutableSortedDictionary<int, TimeSpan> ContradictedSince { get; init; } =
        ImmutableSortedDictionary<int, TimeSpan>.Empty;

    private TimeSpan? HostAnsweredAt { get; init; }

    // Since when the node's own BMC has read off while connections to the node were refused.
    private TimeSpan? DisputedSince { get; init; }

    // Levels whose devices accepted the order but still read on.
    private ImmutableSortedSet<int> StillOn { get; init; } = [];

    /// <summary>What an operator can do about a lost node that nothing proves off.</summary>
    public static string Remedy(NodeName node) =>
        $"make sure that {node} is powered off, then run: akkaha fence confirm {node} --i-know-it-is-off";

    /// <summary>
    /// Begins the step that is due. The CRM has authority until <paramref name="until"/>, and no device is used after
    /// that.
    /// </summary>
    public (FenceOperation Next, ImmutableList<FenceStep> Steps) Proceed(FenceView view, TimeSpan until)
    {
        if (IsBusy || IsProven || view.Now < NotBefore || view.Now > until)
            return (this, []);
        var level = Level;
        while (Banned.Contains(level))
            level++;
        var next = this with { Level = level };
        if (SuspectLevels.Contains(level) || OutletsRead.AreOff(level))
            return next.Read(level, view);
        if (level >= Levels.Count)
            return next.Pause(view, []);
        return view.Refusals[level] is { } refusal
            ? next.Fail(level, refusal, view)
            : (next with { IsBusy = true }, [
                new FenceStep.Report(FormattableString.Invariant(
                    $"level {level + 1}: {Names(level)} is powering {Target} off{LastFailure}")),
                new FenceStep.Switch(level)]);
    }

    /// <summary>All devices of a level have finished the power-off.</summary>
    public (FenceOperation Next, ImmutableList<FenceStep> Steps) Switched(
        int level, ImmutableList<FenceReading> readings, FenceView view) =>
        !IsBusy ? (this, [])
        : readings.Find(w => !w.IsOff) is { } failed
            ? (readings.Exists(w => w.IsOn) ? this with { StillOn = StillOn.Add(level) } : this)
                .Fail(level, failed.Detail, view)
            : Read(level, view);

    /// <summary>The devices of a level could not be used.</summary>
    public (FenceOperation Next, ImmutableList<FenceStep> Steps) Fail(int level, string reason, FenceView view)
    {
        var before = FormattableString.Invariant($"; before that, level {level + 1} failed: {reason}");
        var next = this with
        {
            LastFailure = before,
            Level = level + 1,
            IsBusy = false,
            OutletsRead = OutletsRead.Without(level),
            DisputedSince = null,
        };
        ImmutableList<FenceStep> steps =
        [
            new FenceStep.Record(
                FormattableString.Invariant($"fence level {level + 1} ({Names(level)}) failed: {reason}"),
                IsExhausted: false),
            new FenceStep.Report(FormattableString.Invariant($"level {level + 1} failed: {reason}")),
        ];
        return next.Level < Levels.Count ? (next, steps) : next.Pause(view, steps);
    }

    /// <summary>
    /// Begins by polling the unlogged nodes. Those that reply before anything is switched count as online.
    /// </summary>
    public (FenceOperation Next, ImmutableList<FenceStep> Steps) Begin(FenceTask fence, IEnumerable<NodeName> configured)
    {
        var unlogged = configured.ToImmutableSortedSet()
            .Except(fence.Observers).Except(fence.Lost).Except(fence.Offline).Remove(Self).Remove(Target);
        return (this with { Unlogged = unlogged, IsResumed = fence.IsResumed },
            unlogged.IsEmpty ? [] : [new FenceStep.Poll(unlogged, Round)]);
    }

    /// <summary>
    /// Adds the unlogged nodes to the committed attempt: one that has not replied may be the node that the target's
    /// devices read as off. <paramref name="isSwitched"/> says whether a node's power can be switched.
    /// </summary>
    public FenceTask Complete(FenceTask fence, IEnumerable<NodeName> configured, Func<NodeName, bool> isSwitched)
    {
        var all = configured.ToImmutableSortedSet();
        return fence with
        {
            Observers = fence.Observers.Intersect(all),
            Lost = fence.Lost.Intersect(all),
            Offline = fence.Offline
                .Union(Unlogged.Except(Answering).Where(node => IsResumed || isSwitched(node))).Intersect(all),
        };
    }

    /// <summary>
    /// The proving levels that other members try when they fail from this node. <paramref name="hosts"/> excludes
    /// arbiters, which have no fence devices.
    /// </summary>
    public static ImmutableList<RelayedLevel> Relays(
        FenceTask fence, NodeName self, IEnumerable<NodeName> hosts,
        IEnumerable<IEnumerable<(string Name, bool ProvesOff)>> levels) =>
    [
        .. from member in fence.Observers.Intersect(hosts).Remove(self).Remove(fence.Attempt.Boot.Node).Take(MaxRelays)
           from level in levels
           where level.All(device => device.ProvesOff)
           select new RelayedLevel(member, [.. level.Select(device => device.Name)]),
    ];

    /// <summary>
    /// The BMCs among <paramref name="against"/> that a relaying member reads to cross-check a level. A member offers
    /// only the devices of proving levels.
    /// </summary>
    public static ImmutableList<string> ReadAgainst(
        IEnumerable<string> against,
        IEnumerable<IEnumerable<(string Name, bool ProvesOff, bool ReadsMachine)>> levels) =>
    [
        .. (from level in levels
            where level.All(device => device.ProvesOff)
            from device in level
            where device.ReadsMachine
            select device.Name).Intersect(against),
    ];

    /// <summary>
    /// How long a relaying member may take: as long as a slow device if it uses one, and less if it only has to issue a
    /// permit (<paramref name="permit"/> is zero). A reading needs no permit.
    /// </summary>
    public static TimeSpan RelayTimeout(bool isReading, long permit) => TimeSpan.FromSeconds(isReading || permit != 0 ? 30 : 3);

    /// <summary>
    /// Whether another node's device is read together with a level. The timeout of a device without mains power would
    /// delay every fence. <paramref name="wasSilent"/> means that it did not answer when the level was last shown not
    /// to control that node.
    /// </summary>
    public static bool IsReadAlong(FenceTask fence, NodeName other, bool wasSilent) =>
        !wasSilent || !fence.Offline.Contains(other);

    /// <summary>
    /// A relaying member has replied with readings, those of the level first, or with a nonzero permit and no readings.
    /// The order is then repeated with that permit, unless the CRM's authority has expired.
    /// </summary>
    public (FenceOperation Next, ImmutableList<FenceStep> Steps) Relayed(
        int level, bool isReading, long permit, ImmutableList<FenceReading> readings, FenceView view, TimeSpan until) =>
        permit != 0 && view.Now <= until ? (this, [new FenceStep.Permit(level, permit)])
        : readings.IsEmpty ? Fail(level, "this CRM has no quorum", view)
        // Devices of other levels can only refute the proof, by reading on.
        : isReading ? WasRead(level, [.. readings.Where((reading, i) => i < Levels[level].Count || reading.IsOn)], [], view)
        : Switched(level, readings, view);

    /// <summary>A level was read, together with the target's other devices and those of other nodes.</summary>
    public (FenceOperation Next, ImmutableList<FenceStep> Steps) WasRead(
        int level, ImmutableList<NodePowerReading> readings, FenceView view)
    {
        var means = readings.Where(w => w.Node == Target && w.Level == level).Select(w => w.Means).ToList();
        return WasRead(
            level,
            [.. readings.Where(w => w.Node == Target && (w.Level == level || w.IsMachineOn)).Select(w => w.Reading)],
            [.. readings.Where(w => w.Node != Target && w.Level == level).GroupBy(w => w.Node)
                .Where(other => other.All(w => w.Reading.IsOff) && AreAlike(other.Select(w => w.Means), means))
                .Select(other => other.Key)],
            view);
    }

    /// <summary>
    /// A level was read. <paramref name="readOff"/> holds the other nodes for which a whole level of their own read off
    /// in the same round.
    /// </summary>
    public (FenceOperation Next, ImmutableList<FenceStep> Steps) WasRead(
        int level, ImmutableList<FenceReading> readings, ImmutableSortedSet<NodeName> readOff, FenceView view)
    {
        // A reply to an aborted attempt. This one does not know yet which other nodes the devices may have read.
        if (!IsBusy)
            return (this, []);
        var reset = HostAnswers.DisputedReset(Target);
        if (readings.Contains(reset) && readings.TrueForAll(w => w.IsOff || w == reset))
        {
            var since = DisputedSince ?? view.Now;
            var settledAt = since + HostAnswers.BmcSettling;
            if (view.Now < settledAt)
            {
                var waiting = this with { DisputedSince = since, IsBusy = false, NotBefore = settledAt };
                return (waiting, [new FenceStep.Report($"{reset.Detail} Querying the BMC again in a few seconds")]);
            }

            readings = readings.Remove(reset);
        }

        var host = HostAnswers.Reading(Target, answers: true);
        if (readings.Contains(host) && readings.TrueForAll(w => w.IsOff || w == host))
            return Contradict(level, view);
        if (readings.Find(w => !w.IsOff) is { } on)
        {
            // The node that was powered off instead of the target is on again, and must not be hit repeatedly.
            var isWrong = SuspectLevels.Contains(level) && on.IsOn;
            return (this with { Banned = isWrong ? Banned.Add(level) : Banned }).Fail(
                level, $"on a second check, {on.Detail}", view);
        }

        if (view.Now - HostAnsweredAt < HostAnswers.RunDown)
            return Fail(level, $"the host of {Target} responded a moment ago", view);
        if (!Levels[level].Exists(Outlets.Contains))
            return PollOthers(level, readOff, view);

        var next = this with { OutletsRead = OutletsRead.With(level, readOff.Add(Target), view.Now) };
        var deadAt = next.OutletsRead.RunDownAt(level);
        return view.Now >= deadAt
            ? next.PollOthers(level, readOff, view)
            : (next with { IsBusy = false, NotBefore = deadAt }, [new FenceStep.Report(
                $"{Names(level)} reports {Target} as off; checking again because the host may keep running briefly")]);
    }

    private (FenceOperation Next, ImmutableList<FenceStep> Steps) PollOthers(
        int level, ImmutableSortedSet<NodeName> readOff, FenceView view)
    {
        // A node that replies now had power during the reading: no host boots that fast.
        var absent = Absent(level, view);
        var awaited = view.Fence.Observers.Union(Answering).Union(absent)
            .Except(absent.Intersect(readOff)).Remove(Target).Remove(Self);
        var next = this with
        {
            ReadOff = readOff,
            Awaited = awaited,
            Round = Round + 1,
            PolledLevel = level,
            IsTargetReachable = view.IsTargetReachable,
        };
        return awaited.IsEmpty && !next.IsTargetReachable
            ? next.Prove(level)
            : (next, [new FenceStep.Poll(awaited, next.Round)]);
    }

    /// <summary>
    /// Whether two nodes' devices are of the same kinds, so that their "off" readings are of two hosts. A BMC and an
    /// outlet may belong to the same host.
    /// </summary>
    private static bool AreAlike(IEnumerable<string> one, IEnumerable<string> other) =>
        one.Order(StringComparer.Ordinal).SequenceEqual(other.Order(StringComparer.Ordinal));

    /// <summary>A node has replied to a liveness poll.</summary>
    public (FenceOperation Next, ImmutableList<FenceStep> Steps) Answered(NodeName node, int round)
    {
        if (round != Round || IsProven)
            return (this, []);
        if (round == 0)
            return (this with { Answering = Answering.Add(node) }, []);
        if (!Awaited.Contains(node))
            return (this, []);
        var next = this with { Awaited = Awaited.Remove(node) };
        return next.Awaited.IsEmpty && !IsTargetReachable ? next.Prove(PolledLevel) : (next, []);
    }

    /// <summary>The liveness poll has timed out. By now a node that was powered off has fallen silent.</summary>
    public (FenceOperation Next, ImmutableList<FenceStep> Steps) PollEnded(int round, FenceView view)
    {
        if (IsProven || round != Round || round == 0)
            return (this, []);
        if (IsTargetReachable && view.IsTargetReachable)
            return Suspect(
                PolledLevel,
                $"{Names(PolledLevel)} reports {Target} as off, but {Target} responds: the device controls another machine "
                + $"or only one of two power supplies. Guests wait until {Target} is really off",
                view);
        var next = this with { Silent = Awaited, Awaited = [] };
        return next.Silent.IsSubsetOf(ReadOff) ? next.Prove(PolledLevel) : (next, [new FenceStep.Identify(PolledLevel)]);
    }

    /// <summary>
    /// A level's devices were asked which host they control. <paramref name="isTarget"/> means that all named the
    /// target.
    /// </summary>
    public (FenceOperation Next, ImmutableList<FenceStep> Steps) Identified(int level, bool isTarget, FenceView view)
    {
        if (isTarget)
            return Prove(level);
        var silent = string.Join(", ", Silent);
        return Suspect(
            level,
            $"{Names(level)} reports {Target} as off, but {silent} "
            + $"{(Silent.Overlaps(Absent(level, view)) ? "is also unreachable" : "just became unreachable")}. "
            + $"If cables or addresses are crossed, that node is off and {Target} is still running. "
            + $"Guests wait until {silent} responds or its own devices report it as off",
            view);
    }

    /// <summary>
    /// A level reads off while the host responds. If that lasts, its devices are distrusted, so that they cannot prove
    /// the host off later when it is only partitioned.
    /// </summary>
    private (FenceOperation Next, ImmutableList<FenceStep> Steps) Contradict(int level, FenceView view)
    {
        var since = ContradictedSince.GetValueOrDefault(level, view.Now);
        var isWrong = view.Now - since >= HostAnswers.RunDown;
        var known = this with
        {
            ContradictedSince = ContradictedSince.SetItem(level, since),
            HostAnsweredAt = view.Now,
            Banned = isWrong ? Banned.Add(level) : Banned,
        };
        var (next, steps) = known.Fail(
            level, $"{Names(level)} reports power off, but a host responds at the address of {Target}", view);
        return (next, !isWrong ? steps : steps.AddRange(Levels[level].Select(
            device => new FenceStep.Distrust(new JudgeDevice(
                Target,
                Proof.DeviceOf(device),
                IsBelieved: false,
                $"it reports {Target} as off, but the host of {Target} responds")))));
    }

    /// <summary>A level's "off" is not trusted yet. The level will be read again, but no longer switched.</summary>
    private (FenceOperation Next, ImmutableList<FenceStep> Steps) Suspect(int level, string warning, FenceView view)
    {
        ImmutableList<FenceStep> steps = [new FenceStep.Report($"{warning}; or {Remedy(Target)}")];
        if (LastWarning != warning)
            steps = steps.Insert(0, new FenceStep.Record(warning, IsExhausted: false));
        // The next level may be wired correctly. After the last, start over by reading the first.
        var isLast = level + 1 >= Levels.Count;
        var next = this with
        {
            LastWarning = warning,
            SuspectLevels = SuspectLevels.Add(level),
            IsBusy = false,
            Level = isLast ? 0 : level + 1,
            NotBefore = isLast ? view.Now + RetryMin : NotBefore,
        };
        return (next, steps);
    }

    private (FenceOperation Next, ImmutableList<FenceStep> Steps) Pause(FenceView view, ImmutableList<FenceStep> before)
    {
        var status = Levels.IsEmpty
            ? $"{Target} has no fence device configured on {Self}"
            : FormattableString.Invariant($"every level failed; retrying in {PauseNow.TotalSeconds:0.#} s");
        var steps = before.Add(new FenceStep.Report($"{status}{LastFailure}; {Remedy(Target)}"));
        if (!IsExhausted)
            steps = steps.Add(new FenceStep.Record(
                $"{Target} could not be fenced, and its guests are waiting: {status}{LastFailure}; {Remedy(Target)}",
                IsExhausted: true));
        var next = this with
        {
            IsExhausted = true,
            Level = 0,
            NotBefore = view.Now + PauseNow,
            PauseNow = TimeSpan.FromTicks(Math.Min(PauseNow.Ticks * 2, RetryMax.Ticks)),
        };
        return (next, steps);
    }

    private (FenceOperation Next, ImmutableList<FenceStep> Steps) Prove(int level) =>
        (this with { IsProven = true },
            [new FenceStep.Prove(Names(level)), new FenceStep.Report($"proven off by {Names(level)}")]);

    private string Names(int level) => string.Join(Proof.And, Levels[level]);

    /// <summary>Reads a switched level and the devices of all possibly silent nodes in one round.</summary>
    private (FenceOperation Next, ImmutableList<FenceStep> Steps) Read(int level, FenceView view) =>
        (this with { IsBusy = true },
            [new FenceStep.Read(level, Silent.Union(view.Fence.Lost).Union(view.Fence.Offline))
            {
                Against = StillOn.Union(UntriedControllers(level, view)).Remove(level),
            }]);

    /// <summary>
    /// The later levels that read the host's own power, once outlets have read off. If two nodes' cords are swapped on
    /// one PDU, all outlets of a node read off while both hosts keep running.
    /// </summary>
    private IEnumerable<int> UntriedControllers(int level, FenceView view) => Enumerable.Range(0, Levels.Count).Where(
        later => OutletsRead.AreOff(level) && later > level
            && view.Refusals[later] is null && !Levels[later].TrueForAll(Outlets.Contains));

    /// <summary>
    /// The lost or offline nodes that a level may be reading by mistake. A node is ruled out if the level read on while
    /// that node was off.
    /// </summary>
    private static ImmutableSortedSet<NodeName> Absent(int level, FenceView view) =>
        view.Fence.Lost.Union(view.Fence.Offline.Except(view.Apart[level]));
}
