using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log.Leading;

/// <summary>Collects promises until they form a majority, and chooses the log that the epoch begins with.</summary>
internal sealed class Election(CandidateOptions options, TimeSpan now) : LeaderRole(options, now)
{
    private ImmutableSortedDictionary<NodeName, Promise> _promises = ImmutableSortedDictionary<NodeName, Promise>.Empty;
    private ImmutableSortedDictionary<NodeName, Asked> _asked = ImmutableSortedDictionary<NodeName, Asked>.Empty;
    private ImmutableSortedDictionary<NodeName, Configuration> _reported =
        ImmutableSortedDictionary<NodeName, Configuration>.Empty;
    private Configuration? _known;

    // When a node was last asked, and how long to wait before a retry.
    private readonly record struct Asked(TimeSpan At, TimeSpan RetryAfter);

    /// <summary>The newest configuration that was reported.</summary>
    public override Configuration? Configuration => _known;

    /// <summary>Whether an operator lets a majority of empty logs form the cluster.</summary>
    public bool IsGenesisForced { get; set; }

    /// <summary>The promise that knows of the most committed entries.</summary>
    public Promise FurthestCommitted => OwnClusterPromises().MaxBy(p => p.CommitIndex)!;

    /// <summary>The promise with the log to adopt; null while the promises are too few.</summary>
    public Promise? LogToAdopt() => _known is not null && MostRecent() is { } best && IsEnough(best) ? best : null;

    /// <summary>The first entry of a new cluster; null if a log exists, or too few voters report none.</summary>
    public Genesis? NewCluster()
    {
        var all = Options.ConfiguredVoters.Count;
        if (_known is not null || Options.Forced is not null || all == 0)
            return null;
        if (Options.ConfiguredVoters.Count(_promises.ContainsKey) < (IsGenesisForced ? Majorities.Of(all) : all))
            return null;
        var voters = Options.ConfiguredVoters.ToImmutableSortedDictionary(
            n => n,
            n => _promises.TryGetValue(n, out var p)
                ? new Voter(n, p.Header.Replica, p.Header.StartCounter)
                : new Voter(n, Guid.Empty, 0));
        return ConfigurationChange.RefuseSet(voters) is null ? new Genesis(Options.NewClusterId, voters) : null;
    }

    /// <summary>The entry that begins a forced generation; null if none is forced.</summary>
    public SetConfiguration? ForcedChange() => Options.Forced is not { } forced ? null
        : new(forced.Generation, forced.Voters.ToImmutableSortedDictionary(n => n, n => _known!.VoterOn(n)!))
        {
            Dead = forced.Dead,
            VoidsOrders = true,
            Disarms = forced.Disarms,
        };

    public Promise? PromiseOf(Voter voter) =>
        _promises.TryGetValue(voter.Node, out var p)
        && p.Header.Replica == voter.Replica && p.Header.StartCounter >= voter.StartCounter ? p : null;

    public void DropPromise(NodeName node) => _promises = _promises.Remove(node);

    protected override void MarkLearner(LearnerFound found)
    {
        base.MarkLearner(found);
        DropPromise(found.Node);
    }

    // The newest known configuration may be in a tail that will be truncated; the one that counts is in the log to be
    // adopted. A node that votes in either is addressed as a voter. Whose promise counts is decided with the log.
    protected override Voter? NamedOn(NodeName node) =>
        MostRecent()?.Configuration?.VoterOn(node)
        ?? _known?.VoterOn(node)
        ?? _reported.Values
            .Where(c => c.ClusterId == _known?.ClusterId)
            .OrderByDescending(c => c.Version)
            .Select(c => c.VoterOn(node))
            .FirstOrDefault(v => v is not null);

    private IEnumerable<NodeName> NodesToAsk() =>
        _known is null ? Options.ConfiguredVoters
        : Options.Forced is { } forced ? forced.Voters
        : MostRecent() is { Configuration: { } adopted } ? _known.Voters.Keys.Union(adopted.Voters.Keys)
        : _known.Voters.Keys;

    /// <summary>Records a node's configuration. If it is the newest, its voters are asked.</summary>
    public void OnConfiguration(NodeName node, Configuration configuration)
    {
        _reported = _reported.SetItem(node, configuration);
        // After a moved disk or a forced genesis, voters may hold logs of two clusters. The one with more voters wins.
        var newest = _reported.Values
            .GroupBy(c => c.ClusterId)
            .OrderByDescending(g => g.Count()).ThenBy(g => g.Key)
            .First().MaxBy(c => c.Version);
        if (newest == _known)
            return;
        _known = newest;
        AskForPromises();
    }

    public void AskForPromises()
    {
        foreach (var node in NodesToAsk().Where(n => !_promises.ContainsKey(n)).ToArray())
            Ask(node, Options.Settings.RetryAfter);
    }

    public void AskAgain()
    {
        foreach (var node in NodesToAsk().Where(n => !_promises.ContainsKey(n)).ToArray())
        {
            if (!_asked.TryGetValue(node, out var asked))
                Ask(node, Options.Settings.RetryAfter);
            else if (Now - asked.At >= asked.RetryAfter)
                Ask(node, Backoff(asked.RetryAfter));
        }
    }

    private void Ask(NodeName node, TimeSpan retryAfter)
    {
        _asked = _asked.SetItem(node, new Asked(Now, retryAfter));
        Send(node, new Prepare(HeaderFor(node)));
    }

    public void OnPromise(Promise promise)
    {
        _promises = _promises.SetItem(promise.Header.From, promise);
        if (promise.Configuration is { } configuration)
            OnConfiguration(promise.Header.From, configuration);
        FindRolledBack();
    }

    // A voter with less in its log than another remembers it acknowledging was rolled back. Its promise does not count.
    private void FindRolledBack()
    {
        var remembered = Remembered();
        foreach (var promise in _promises.Values)
        {
            var header = promise.Header;
            var has = new Acknowledgement(header.Replica, promise.AcceptedEpoch, promise.LastIndex);
            if (remembered.TryGetValue(header.From, out var acknowledged)
                && acknowledged.Replica == header.Replica
                && acknowledged.Exceeds(has))
                MarkRolledBack(header, acknowledged);
        }
    }

    /// <summary>The furthest acknowledgement of each voter that any promise remembers.</summary>
    public ImmutableSortedDictionary<NodeName, Acknowledgement> Remembered() =>
        _promises.Values.Aggregate(
            ImmutableSortedDictionary<NodeName, Acknowledgement>.Empty, (all, p) => all.MergedWith(p.Remembered));

    private IEnumerable<Promise> OwnClusterPromises() =>
        _promises.Values.Where(p => p.Configuration is null || p.Configuration.ClusterId == _known?.ClusterId);

    private Promise? MostRecent()
    {
        Promise? best = null;
        foreach (var promise in OwnClusterPromises().Where(p => p.Configuration is not null))
        {
            // Among equally recent logs, prefer the local one.
            if (best is null
                || promise.IsMoreRecentThan(best)
                || (!best.IsMoreRecentThan(promise) && promise.Header.From == Epoch.Node))
                best = promise;
        }
        return best;
    }

    private bool HasPromiseOf(Voter voter) => PromiseOf(voter) is not null;

    // The majority is counted under the configuration of the log to be adopted. What other voters know only raises the
    // required generation.
    private bool IsEnough(Promise best)
    {
        var adopted = best.Configuration!;
        if (Options.Forced is { } forced)
            return forced.Generation > _known!.Generation
                && forced.Voters.All(n => _known.VoterOn(n) is { } voter && HasPromiseOf(voter));
        return adopted.Generation >= _known!.Generation
            && best.LastIndex >= adopted.Index
            && OwnClusterPromises().All(p => p.Committed is not { } committed || committed <= adopted.Version)
            && adopted.Voters.Values.Count(HasPromiseOf) >= adopted.Majority
            && HasPromisesOfReplaced(best);
    }

    // Until a replacement is known to be committed, the old voters must promise too. A majority that relies on the new
    // replica could miss another CRM's commits, which the replaced replica acknowledged.
    private bool HasPromisesOfReplaced(Promise best)
    {
        var committed = OwnClusterPromises().Max(p => p.CommitIndex);
        var next = best.Configuration!;
        foreach (var old in best.Earlier.Reverse().TakeWhile(c => c.Generation == best.Configuration!.Generation))
        {
            if (next.Index <= committed || !ConfigurationChange.Replaces(old, next))
                return true;
            var staying = old.Voters.Values.Where(v => next.VoterOn(v.Node)?.Replica == v.Replica);
            if (staying.Count(HasPromiseOf) < old.Majority)
                return false;
            next = old;
        }
        return true;
    }

    public override string WaitsFor()
    {
        var parts = new List<string>();
        var silent = NodesToAsk()
            .Where(n => !_promises.ContainsKey(n) && !Learners.ContainsKey(n) && !_reported.ContainsKey(n))
            .ToArray();
        if (_known is null)
        {
            var empty = Options.ConfiguredVoters.Count(_promises.ContainsKey);
            parts.Add(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{empty} of {Options.ConfiguredVoters.Count} configured voters report an empty state log; "
                    + $"a cluster forms automatically only if all do"));
            if (_promises.Values.GroupBy(p => p.Header.Replica).FirstOrDefault(g => g.Count() > 1) is { } copies)
                parts.Add(
                    $"{string.Join(" and ", copies.Select(p => p.Header.From))} have the same replica UUID: "
                    + "one is a copy of the other's disk");
            if (empty >= Majorities.Of(Options.ConfiguredVoters.Count))
                parts.Add("if you are sure that the others hold no state, run 'akkaha cluster init'");
        }
        else
        {
            var promised = _known.Voters.Values.Count(HasPromiseOf);
            parts.Insert(0, FormattableString.Invariant(
                $"{promised} of {_known.Majority} promises under configuration {_known.Version}"));
            parts.AddRange(_known.Voters.Values
                .Where(v => _promises.ContainsKey(v.Node) && !HasPromiseOf(v))
                .Select(v => $"{v.Node} has no vote: {LearnerReason.OtherReplica.Describe()}"));
            if (promised >= _known.Majority && MostRecent() is null)
                parts.Add(
                    $"the voters that promised have empty logs; no promise from {string.Join(", ", _reported.Keys)}, "
                    + "where the log is initialized");
        }
        if (Options.Forced is { } forced && forced.Generation <= _known?.Generation)
            parts.Add(FormattableString.Invariant(
                $"cannot force generation {forced.Generation}: generation {_known.Generation} already exists"));
        if (silent.Length > 0)
            parts.Add($"no answer from {string.Join(", ", silent)}");
        parts.AddRange(Learners.Values.Select(l => $"{l.Node} has no vote: {l.Reason.Describe()}"));
        parts.AddRange(_reported
            .Where(h => h.Value.ClusterId != _known?.ClusterId)
            .Select(h => $"{h.Key} holds the log of another cluster ({h.Value.ClusterId})"));
        return string.Join("; ", parts);
    }
}
