using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// One attempt to fence a node: walks its fence levels in order. All devices of a level must confirm that the node is off and are then read again in one round,
/// since two power supplies off one after the other is not off. When every level failed it starts over after a pause.
/// </summary>
/// <remarks>
/// A device with crossed cables switches another node off, and reads "off" truly. So once a level reads off, all other nodes are called: an answer says that its
/// node has power. For one that is silent its own devices must read off in the same round, or the proof waits. That goes for those that were lost or offline before
/// as well: what reads off may be one of them, and nothing has to be switched for that. The node itself is listened for, too: while it answers, or its host does
/// without the daemon, it is not off.
/// </remarks>
/// <param name="Self">The node that fences.</param>
/// <param name="Target">The node to be fenced.</param>
/// <param name="Levels">The names of the devices of each level.</param>
/// <param name="RetryMin">The first pause.</param>
/// <param name="RetryMax">The longest pause.</param>
internal sealed record FencePursuit(NodeName Self, NodeName Target, ImmutableList<ImmutableList<string>> Levels, TimeSpan RetryMin, TimeSpan RetryMax)
{
    /// <summary>A node that was called and has not answered for so long is taken for silent.</summary>
    public static readonly TimeSpan CallPatience = TimeSpan.FromSeconds(1);

    private const int MostRelays = 2;

    /// <summary>The devices, by their names in <see cref="Levels"/>, that may switch an outlet, not the machine itself.</summary>
    public ImmutableHashSet<string> Outlets { get; init; } = [];

    private OutletReadings OutletsRead { get; init; } = new();

    private int Level { get; init; }

    private bool IsBusy { get; init; }

    private bool IsProven { get; init; }

    private bool IsExhausted { get; init; }

    private TimeSpan PauseNow { get; init; } = RetryMin;

    private TimeSpan NotBefore { get; init; }

    private string Before { get; init; } = "";

    // Levels that have read off while another node fell silent: they are read again, and switch nothing any more. Those that read on then are not used again.
    private ImmutableSortedSet<int> Doubtful { get; init; } = [];

    private ImmutableSortedSet<int> Banned { get; init; } = [];

    // The nodes of which the log does not tell how they stand: arbiters, and those that are configured and were never admitted.
    private ImmutableSortedSet<NodeName> Unlogged { get; init; } = [];

    // Those of them that have answered since the attempt began.
    private ImmutableSortedSet<NodeName> Answering { get; init; } = [];

    // A resumed attempt may already have switched off an unlogged node in place of the target, even one without devices of its own.
    private bool IsResumed { get; init; }

    private ImmutableSortedSet<NodeName> Awaited { get; init; } = [];

    private ImmutableSortedSet<NodeName> ReadOff { get; init; } = [];

    private ImmutableSortedSet<NodeName> Silent { get; init; } = [];

    private int Judged { get; init; }

    private int Round { get; init; }

    private string Doubt { get; init; } = "";

    // Whether the node itself was heard when its devices read off.
    private bool IsTargetHeard { get; init; }

    // Since when each level has read off while the host answered, and when that answered last.
    private ImmutableSortedDictionary<int, TimeSpan> ContradictedSince { get; init; } = ImmutableSortedDictionary<int, TimeSpan>.Empty;

    private TimeSpan? HostAnsweredAt { get; init; }

    // Since when the node's own BMC has read off while connections to the node were refused.
    private TimeSpan? DisputedSince { get; init; }

    // Levels whose devices took the order and read on all the same.
    private ImmutableSortedSet<int> StillOn { get; init; } = [];

    /// <summary>What an operator can do about a lost node that nothing proves off.</summary>
    public static string WayOut(NodeName node) =>
        $"make sure that {node} is powered off, then run: akkaha fence confirm {node} --i-know-it-is-off";

    /// <summary>The CRM has authority: what is due may begin.</summary>
    /// <param name="sight">What is known.</param>
    /// <param name="until">Until when the authority holds: no device is asked later.</param>
    public (FencePursuit Next, ImmutableList<FenceStep> Steps) Proceed(FenceSight sight, TimeSpan until)
    {
        if (IsBusy || IsProven || sight.Now < NotBefore || sight.Now > until)
            return (this, []);
        var level = Level;
        while (Banned.Contains(level))
            level++;
        var next = this with { Level = level };
        if (Doubtful.Contains(level) || OutletsRead.AreOff(level))
            return next.Read(level, sight);
        if (level >= Levels.Count)
            return next.Pause(sight, []);
        return sight.Refusals[level] is { } refusal
            ? next.Fail(level, refusal, sight)
            : (next with { IsBusy = true }, [
                new FenceStep.Tell(FormattableString.Invariant(
                    $"level {level + 1}: {Names(level)} is powering {Target} off{Before}")),
                new FenceStep.Switch(level)]);
    }

    /// <summary>All devices of a level have ended.</summary>
    public (FencePursuit Next, ImmutableList<FenceStep> Steps) Switched(int level, ImmutableList<DeviceWord> words, FenceSight sight) =>
        !IsBusy ? (this, [])
        : words.Find(w => !w.IsOff) is { } weak ? (words.Exists(w => w.IsOn) ? this with { StillOn = StillOn.Add(level) } : this).Fail(level, weak.Detail, sight) : Read(level, sight);

    /// <summary>The devices of a level could not be used.</summary>
    public (FencePursuit Next, ImmutableList<FenceStep> Steps) Fail(int level, string reason, FenceSight sight)
    {
        var before = FormattableString.Invariant($"; before that, level {level + 1} failed: {reason}");
        var next = this with { Before = before, Level = level + 1, IsBusy = false, OutletsRead = OutletsRead.Without(level), DisputedSince = null };
        ImmutableList<FenceStep> steps =
        [
            new FenceStep.Record(FormattableString.Invariant($"fence level {level + 1} ({Names(level)}) failed: {reason}"), IsExhausted: false),
            new FenceStep.Tell(FormattableString.Invariant($"level {level + 1} failed: {reason}")),
        ];
        return next.Level < Levels.Count ? (next, steps) : next.Pause(sight, steps);
    }

    /// <summary>The attempt begins. Of the nodes that the log does not tell of, those that answer before anything is switched are online.</summary>
    /// <param name="fence">The attempt as the committed state has it.</param>
    /// <param name="configured">All nodes.</param>
    public (FencePursuit Next, ImmutableList<FenceStep> Steps) Begin(FenceTask fence, IEnumerable<NodeName> configured)
    {
        var unlogged = configured.ToImmutableSortedSet().Except(fence.Witnesses).Except(fence.Lost).Except(fence.Offline).Remove(Self).Remove(Target);
        return (this with { Unlogged = unlogged, IsResumed = fence.IsResumed }, unlogged.IsEmpty ? [] : [new FenceStep.Call(unlogged, Round)]);
    }

    /// <summary>How the other nodes stand, those that the log does not tell of included: one that has not answered may be what the devices of the node read as off.</summary>
    /// <param name="fence">The attempt as the committed state has it.</param>
    /// <param name="configured">All nodes.</param>
    /// <param name="isSwitched">Whether the power of a node can be switched.</param>
    public FenceTask Complete(FenceTask fence, IEnumerable<NodeName> configured, Func<NodeName, bool> isSwitched)
    {
        var all = configured.ToImmutableSortedSet();
        return fence with
        {
            Witnesses = fence.Witnesses.Intersect(all),
            Lost = fence.Lost.Intersect(all),
            Offline = fence.Offline.Union(Unlogged.Except(Answering).Where(node => IsResumed || isSwitched(node))).Intersect(all),
        };
    }

    /// <summary>The members that are asked to use their devices when those of this node fail, each with the levels that prove a node off.</summary>
    /// <param name="fence">The attempt.</param>
    /// <param name="self">The node that fences.</param>
    /// <param name="hosts">The nodes that have fence devices at hand, which arbiters have not.</param>
    /// <param name="levels">This node's levels; for each device its name, and whether it can prove a node off.</param>
    public static ImmutableList<RelayedLevel> Relays(FenceTask fence, NodeName self, IEnumerable<NodeName> hosts, IEnumerable<IEnumerable<(string Name, bool ProvesOff)>> levels) =>
    [
        .. from member in fence.Witnesses.Intersect(hosts).Remove(self).Remove(fence.Attempt.Boot.Node).Take(MostRelays)
           from level in levels
           where level.All(device => device.ProvesOff)
           select new RelayedLevel(member, [.. level.Select(device => device.Name)]),
    ];

    /// <summary>
    /// What another member reads with a level that may prove the node off: the controllers of the levels that may read it on. It lends only what lies on levels that prove.
    /// </summary>
    /// <param name="against">The devices of those levels, by name.</param>
    /// <param name="levels">All levels; for each device its name, whether it can prove a node off, and whether it reads the power of the machine itself.</param>
    public static ImmutableList<string> ReadAgainst(IEnumerable<string> against, IEnumerable<IEnumerable<(string Name, bool ProvesOff, bool ReadsMachine)>> levels) =>
    [
        .. (from level in levels
            where level.All(device => device.ProvesOff)
            from device in level
            where device.ReadsMachine
            select device.Name).Intersect(against),
    ];

    /// <summary>How long another member may take to answer an order: as long as a slow device where it uses one. One that only has to ask for a permit is given up sooner.</summary>
    /// <param name="isReading">Whether its devices are to be read, which needs no permit.</param>
    /// <param name="permit">The permit that the order bears; zero for none.</param>
    public static TimeSpan RelayPatience(bool isReading, long permit) => TimeSpan.FromSeconds(isReading || permit != 0 ? 30 : 3);

    /// <summary>Whether a device of another node is read along with those of a level. A machine without mains would hold up every fence for as long as its device may take to answer.</summary>
    /// <param name="fence">The attempt.</param>
    /// <param name="other">The other node.</param>
    /// <param name="wasSilent">Whether its device gave no answer when those of the level were last seen to look elsewhere.</param>
    public static bool IsReadAlong(FenceTask fence, NodeName other, bool wasSilent) => !wasSilent || !fence.Offline.Contains(other);

    /// <summary>Another member has answered for its devices.</summary>
    /// <param name="level">Their level.</param>
    /// <param name="isReading">Whether they were to be read, not to be switched.</param>
    /// <param name="permit">The permit with which the order is to be given again; zero for none.</param>
    /// <param name="words">What the devices say, first those of the level; none where it asks for the order again.</param>
    /// <param name="sight">What is known.</param>
    /// <param name="until">Until when the CRM has authority: no order is given again later.</param>
    public (FencePursuit Next, ImmutableList<FenceStep> Steps) Relayed(int level, bool isReading, long permit, ImmutableList<DeviceWord> words, FenceSight sight, TimeSpan until) =>
        permit != 0 && sight.Now <= until ? (this, [new FenceStep.Permit(level, permit)])
        : words.IsEmpty ? Fail(level, "this CRM has no quorum", sight)
        // Those of other levels speak against the proof where they still read power, and never for it.
        : isReading ? WasRead(level, [.. words.Where((word, i) => i < Levels[level].Count || word.IsOn)], [], sight)
        : Switched(level, words, sight);

    /// <summary>A level was read, and with it other devices of the node and those of other nodes.</summary>
    /// <param name="level">The level.</param>
    /// <param name="words">What all of them say.</param>
    /// <param name="sight">What is known.</param>
    public (FencePursuit Next, ImmutableList<FenceStep> Steps) WasRead(int level, ImmutableList<PowerWord> words, FenceSight sight)
    {
        var means = words.Where(w => w.Node == Target && w.Level == level).Select(w => w.Means).ToList();
        return WasRead(
            level,
            [.. words.Where(w => w.Node == Target && (w.Level == level || w.IsMachineOn)).Select(w => w.Word)],
            [.. words.Where(w => w.Node != Target && w.Level == level).GroupBy(w => w.Node).Where(other => other.All(w => w.Word.IsOff) && AreAlike(other.Select(w => w.Means), means)).Select(other => other.Key)],
            sight);
    }

    /// <summary>A level was read.</summary>
    /// <param name="level">The level.</param>
    /// <param name="words">What its devices say of the node.</param>
    /// <param name="readOff">The other nodes that all devices of one of their own levels read off in the same round.</param>
    /// <param name="sight">What is known.</param>
    public (FencePursuit Next, ImmutableList<FenceStep> Steps) WasRead(int level, ImmutableList<DeviceWord> words, ImmutableSortedSet<NodeName> readOff, FenceSight sight)
    {
        // The answer to an attempt that broke off: nothing is known yet of who else may be what was read.
        if (!IsBusy)
            return (this, []);
        var reset = HostAnswers.DisputedReset(Target);
        if (words.Contains(reset) && words.TrueForAll(w => w.IsOff || w == reset))
        {
            var since = DisputedSince ?? sight.Now;
            var settledAt = since + HostAnswers.BmcSettling;
            if (sight.Now < settledAt)
            {
                var waiting = this with { DisputedSince = since, IsBusy = false, NotBefore = settledAt };
                return (waiting, [new FenceStep.Tell($"{reset.Detail} Querying the BMC again in a few seconds")]);
            }

            words = words.Remove(reset);
        }

        var host = HostAnswers.Word(Target, answers: true);
        if (words.Contains(host) && words.TrueForAll(w => w.IsOff || w == host))
            return Contradict(level, sight);
        if (words.Find(w => !w.IsOff) is { } on)
        {
            // Whoever was switched off in place of the node is on again; it is not to be switched off over and over.
            var isWrong = Doubtful.Contains(level) && on.IsOn;
            return (this with { Banned = isWrong ? Banned.Add(level) : Banned }).Fail(
                level, $"on a second check, {on.Detail}", sight);
        }

        if (sight.Now - HostAnsweredAt < HostAnswers.RunDown)
            return Fail(level, $"the host of {Target} responded a moment ago", sight);
        if (!Levels[level].Exists(Outlets.Contains))
            return CallOthers(level, readOff, sight);

        var next = this with { OutletsRead = OutletsRead.With(level, readOff.Add(Target), sight.Now) };
        var deadAt = next.OutletsRead.RunDownAt(level);
        return sight.Now >= deadAt
            ? next.CallOthers(level, readOff, sight)
            : (next with { IsBusy = false, NotBefore = deadAt }, [new FenceStep.Tell(
                $"{Names(level)} reports {Target} as off; checking again because the host may keep running briefly")]);
    }

    private (FencePursuit Next, ImmutableList<FenceStep> Steps) CallOthers(int level, ImmutableSortedSet<NodeName> readOff, FenceSight sight)
    {
        // After the reading: who answers now has had power then, for nobody starts anew so fast.
        var absent = Absent(level, sight);
        var awaited = sight.Fence.Witnesses.Union(Answering).Union(absent).Except(absent.Intersect(readOff)).Remove(Target).Remove(Self);
        var next = this with { ReadOff = readOff, Awaited = awaited, Round = Round + 1, Judged = level, IsTargetHeard = sight.IsTargetHeard };
        return awaited.IsEmpty && !next.IsTargetHeard ? next.Prove(level) : (next, [new FenceStep.Call(awaited, next.Round)]);
    }

    /// <summary>
    /// Whether devices that read off, those of one node and those of another, stand for two machines. A BMC and a plug may be of one machine; of the same kind
    /// each machine has its own.
    /// </summary>
    /// <param name="one">By what the devices of one node switch.</param>
    /// <param name="other">Those of the other one.</param>
    private static bool AreAlike(IEnumerable<string> one, IEnumerable<string> other) => one.Order(StringComparer.Ordinal).SequenceEqual(other.Order(StringComparer.Ordinal));

    /// <summary>A node has answered a call.</summary>
    public (FencePursuit Next, ImmutableList<FenceStep> Steps) Answered(NodeName node, int round)
    {
        if (round != Round || IsProven)
            return (this, []);
        if (round == 0)
            return (this with { Answering = Answering.Add(node) }, []);
        if (!Awaited.Contains(node))
            return (this, []);
        var next = this with { Awaited = Awaited.Remove(node) };
        return next.Awaited.IsEmpty && !IsTargetHeard ? next.Prove(Judged) : (next, []);
    }

    /// <summary>Those that were called have had their time, and a node that was switched off has fallen silent.</summary>
    public (FencePursuit Next, ImmutableList<FenceStep> Steps) CallEnded(int round, FenceSight sight)
    {
        if (IsProven || round != Round || round == 0)
            return (this, []);
        if (IsTargetHeard && sight.IsTargetHeard)
            return Suspect(
                Judged,
                $"{Names(Judged)} reports {Target} as off, but {Target} responds: the device controls another machine "
                + $"or only one of two power supplies. Guests wait until {Target} is really off",
                sight);
        var next = this with { Silent = Awaited, Awaited = [] };
        return next.Silent.IsSubsetOf(ReadOff) ? next.Prove(Judged) : (next, [new FenceStep.Identify(Judged)]);
    }

    /// <summary>The devices of a level were asked whose power they switch.</summary>
    /// <param name="level">The level.</param>
    /// <param name="isTarget">Whether each of them has named the node to be fenced.</param>
    /// <param name="sight">What is known.</param>
    public (FencePursuit Next, ImmutableList<FenceStep> Steps) Identified(int level, bool isTarget, FenceSight sight)
    {
        if (isTarget)
            return Prove(level);
        var silent = string.Join(", ", Silent);
        return Suspect(
            level,
            $"{Names(level)} reports {Target} as off, but {silent} "
            + $"{(Silent.Overlaps(Absent(level, sight)) ? "is also unreachable" : "just became unreachable")}. "
            + $"If cables or addresses are crossed, that node is off and {Target} is still running. "
            + $"Guests wait until {silent} responds or its own devices report it as off",
            sight);
    }

    /// <summary>A level reads off, and the host answers. Where that lasts, its devices must prove nothing later, when the host is only cut off.</summary>
    private (FencePursuit Next, ImmutableList<FenceStep> Steps) Contradict(int level, FenceSight sight)
    {
        var since = ContradictedSince.GetValueOrDefault(level, sight.Now);
        var isWrong = sight.Now - since >= HostAnswers.RunDown;
        var known = this with { ContradictedSince = ContradictedSince.SetItem(level, since), HostAnsweredAt = sight.Now, Banned = isWrong ? Banned.Add(level) : Banned };
        var (next, steps) = known.Fail(
            level, $"{Names(level)} reports power off, but a host responds at the address of {Target}", sight);
        return (next, !isWrong ? steps : steps.AddRange(Levels[level].Select(
            device => new FenceStep.Distrust(new JudgeDevice(
                Target,
                Proof.DeviceOf(device),
                IsBelieved: false,
                $"it reports {Target} as off, but the host of {Target} responds")))));
    }

    /// <summary>A level that reads off is not believed yet: it is read again, and switches nothing any more.</summary>
    private (FencePursuit Next, ImmutableList<FenceStep> Steps) Suspect(int level, string doubt, FenceSight sight)
    {
        ImmutableList<FenceStep> steps = [new FenceStep.Tell($"{doubt}; or {WayOut(Target)}")];
        if (Doubt != doubt)
            steps = steps.Insert(0, new FenceStep.Record(doubt, IsExhausted: false));
        // The next level may be wired rightly; after the last one it begins with a reading of the first.
        var isLast = level + 1 >= Levels.Count;
        return (this with { Doubt = doubt, Doubtful = Doubtful.Add(level), IsBusy = false, Level = isLast ? 0 : level + 1, NotBefore = isLast ? sight.Now + RetryMin : NotBefore }, steps);
    }

    private (FencePursuit Next, ImmutableList<FenceStep> Steps) Pause(FenceSight sight, ImmutableList<FenceStep> before)
    {
        var standing = Levels.IsEmpty
            ? $"{Target} has no fence device configured on {Self}"
            : FormattableString.Invariant($"every level failed; retrying in {PauseNow.TotalSeconds:0.#} s");
        var steps = before.Add(new FenceStep.Tell($"{standing}{Before}; {WayOut(Target)}"));
        if (!IsExhausted)
            steps = steps.Add(new FenceStep.Record(
                $"{Target} could not be fenced, and its guests are waiting: {standing}{Before}; {WayOut(Target)}",
                IsExhausted: true));
        return (this with { IsExhausted = true, Level = 0, NotBefore = sight.Now + PauseNow, PauseNow = TimeSpan.FromTicks(Math.Min(PauseNow.Ticks * 2, RetryMax.Ticks)) }, steps);
    }

    private (FencePursuit Next, ImmutableList<FenceStep> Steps) Prove(int level) =>
        (this with { IsProven = true }, [new FenceStep.Prove(Names(level)), new FenceStep.Tell($"proven off by {Names(level)}")]);

    private string Names(int level) => string.Join(Proof.And, Levels[level]);

    /// <summary>Reads a level that was switched off, and the devices of all that may be silent, in one round.</summary>
    private (FencePursuit Next, ImmutableList<FenceStep> Steps) Read(int level, FenceSight sight) =>
        (this with { IsBusy = true }, [new FenceStep.Read(level, Silent.Union(sight.Fence.Lost).Union(sight.Fence.Offline)) { Against = StillOn.Union(UntriedControllers(level, sight)).Remove(level) }]);

    /// <summary>
    /// The later levels whose devices read the machine itself, once outlets have read off. With the cords of two nodes exchanged on one PDU, all outlets of a node read off and
    /// both machines run on.
    /// </summary>
    private IEnumerable<int> UntriedControllers(int level, FenceSight sight) => Enumerable.Range(0, Levels.Count).Where(
        later => OutletsRead.AreOff(level) && later > level && sight.Refusals[later] is null && !Levels[later].TrueForAll(Outlets.Contains));

    /// <summary>The nodes that were lost or offline before and may be what a level reads: not those without which its devices have read the node as on.</summary>
    private static ImmutableSortedSet<NodeName> Absent(int level, FenceSight sight) => sight.Fence.Lost.Union(sight.Fence.Offline.Except(sight.Apart[level]));
}
