using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <content>Collects promises until they form a majority.</content>
public sealed partial class Leader
{
    private ImmutableSortedDictionary<NodeName, Promise> _promises = ImmutableSortedDictionary<NodeName, Promise>.Empty;
    private ImmutableSortedDictionary<NodeName, LearnerFound> _learners = ImmutableSortedDictionary<NodeName, LearnerFound>.Empty;
    private ImmutableSortedDictionary<NodeName, Asked> _asked = ImmutableSortedDictionary<NodeName, Asked>.Empty;
    private ImmutableSortedDictionary<NodeName, Configuration> _reported = ImmutableSortedDictionary<NodeName, Configuration>.Empty;
    private Configuration? _known;
    private bool _genesisForced;

    // When a node was last asked, and how long to wait before a retry.
    private readonly record struct Asked(TimeSpan At, TimeSpan RetryAfter);

    // A forced generation outranks the voters' newest configuration, which it replaces.
    private ConfigurationVersion CountedVersion =>
        Configuration is not { } configuration ? ConfigurationVersion.None
        : _options.Forced is { } forced && forced.Generation > configuration.Generation
            ? new(forced.Generation, configuration.Index)
        : configuration.Version;

    // The newest known configuration may be in a tail that will be truncated; the one that counts is in the log to be
    // adopted. A node that votes in either is addressed as a voter. Whose promise counts is decided with the log.
    private Voter? NamedOn(NodeName node) => Phase is not (LeaderPhase.Preparing or LeaderPhase.Adopting)
        ? Log.Configuration?.VoterOn(node)
        : MostRecent()?.Configuration?.VoterOn(node)
            ?? _known?.VoterOn(node)
            ?? _reported.Values
                .Where(c => c.ClusterId == _known?.ClusterId)
                .OrderByDescending(c => c.Version)
                .Select(c => c.VoterOn(node))
                .FirstOrDefault(v => v is not null);

    private IEnumerable<NodeName> NodesToAsk() =>
        _known is null ? _options.ConfiguredVoters
        : _options.Forced is { } forced ? forced.Voters
        : MostRecent() is { Configuration: { } adopted } ? _known.Voters.Keys.Union(adopted.Voters.Keys)
        : _known.Voters.Keys;

    /// <summary>Records a node's configuration, and returns whether the newest known one has changed.</summary>
    private bool RecordConfiguration(NodeName node, Configuration configuration)
    {
        _reported = _reported.SetItem(node, configuration);
        // After a moved disk or a forced genesis, voters may hold logs of two clusters. The one with more voters wins.
        var newest = _reported.Values
            .GroupBy(c => c.ClusterId)
            .OrderByDescending(g => g.Count()).ThenBy(g => g.Key)
            .First().MaxBy(c => c.Version);
        if (newest == _known)
            return false;
        _known = newest;
        return true;
    }

    private void AskForPromises()
    {
        foreach (var node in NodesToAsk().Where(n => !_promises.ContainsKey(n)).ToArray())
            Ask(node, _options.Settings.RetryAfter);
    }

    private void AskAgain()
    {
        foreach (var node in NodesToAsk().Where(n => !_promises.ContainsKey(n)).ToArray())
        {
            if (!_asked.TryGetValue(node, out var asked))
                Ask(node, _options.Settings.RetryAfter);
            else if (_turn.Now - asked.At >= asked.RetryAfter)
                Ask(node, Backoff(asked.RetryAfter));
        }
    }

    private void Ask(NodeName node, TimeSpan retryAfter)
    {
        _asked = _asked.SetItem(node, new Asked(_turn.Now, retryAfter));
        Send(node, new Prepare(HeaderFor(node)));
    }

    private TimeSpan Backoff(TimeSpan wait) =>
        wait * 2 < _options.Settings.RetryAfterMax ? wait * 2 : _options.Settings.RetryAfterMax;

    private void OnPromise(Promise promise)
    {
        if (Phase is not (LeaderPhase.Preparing or LeaderPhase.Adopting))
            return;
        _promises = _promises.SetItem(promise.Header.From, promise);
        if (promise.Configuration is { } configuration && RecordConfiguration(promise.Header.From, configuration))
            AskForPromises();
        FindRolledBack();
        TryAdopt();
    }

    // A voter with less in its log than another remembers it acknowledging was rolled back. Its promise does not count.
    private void FindRolledBack()
    {
        var remembered = Remembered();
        foreach (var promise in _promises.Values)
        {
            var header = promise.Header;
            var has = new Acknowledgement(header.Replica, promise.AcceptedEpoch, promise.LastIndex);
            if (!remembered.TryGetValue(header.From, out var acknowledged)
                || acknowledged.Replica != header.Replica
                || !acknowledged.Exceeds(has))
                continue;
            MarkLearner(new LearnerFound(header.From, header.Replica, header.StartCounter, LearnerReason.RolledBack));
            Send(header.From, new RolledBackNotice(HeaderFor(header.From), acknowledged));
        }
    }

    private ImmutableSortedDictionary<NodeName, Acknowledgement> Remembered() =>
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

    private bool HasPromiseOf(Voter voter) =>
        _promises.TryGetValue(voter.Node, out var p)
        && p.Header.Replica == voter.Replica && p.Header.StartCounter >= voter.StartCounter;

    private void TryAdopt()
    {
        if (Phase != LeaderPhase.Preparing)
            return;
        if (_known is null)
            TryGenesis();
        else if (MostRecent() is { } best && IsEnough(best))
            Adopt(best);
    }

    // The majority is counted under the configuration of the log to be adopted. What other voters know only raises the
    // required generation.
    private bool IsEnough(Promise best)
    {
        var adopted = best.Configuration!;
        if (_options.Forced is { } forced)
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
            if (old.Voters.Values.Count(v => next.VoterOn(v.Node)?.Replica == v.Replica && HasPromiseOf(v)) < old.Majority)
                return false;
            next = old;
        }
        return true;
    }

    private void TryGenesis()
    {
        var empty = _options.ConfiguredVoters.Count(_promises.ContainsKey);
        var all = _options.ConfiguredVoters.Count;
        if (_options.Forced is not null || all == 0)
            return;
        var hasEnoughVoters = empty >= all || (_genesisForced && empty >= Majorities.Of(all));
        if (!hasEnoughVoters)
            return;
        var voters = _options.ConfiguredVoters.ToImmutableSortedDictionary(
            n => n,
            n => _promises.TryGetValue(n, out var p)
                ? new Voter(n, p.Header.Replica, p.Header.StartCounter)
                : new Voter(n, Guid.Empty, 0));
        if (ConfigurationChange.RefuseSet(voters) is not null)
            return;
        WriteGenesis(new Genesis(_options.NewClusterId, voters));
    }

    private void OnForceGenesis()
    {
        if (Phase != LeaderPhase.Preparing)
            return;
        _genesisForced = true;
        TryAdopt();
    }
}
