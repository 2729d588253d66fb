using System.Globalization;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <content>Status texts for operators.</content>
public sealed partial class Leader
{
    /// <summary>What the leader is waiting for while it has no authority, as a phrase that names the nodes.</summary>
    public string WaitsFor() => Phase switch
    {
        LeaderPhase.Preparing => WaitsForPromises(),
        LeaderPhase.Adopting => FormattableString.Invariant(
            $"fetching the log of {_source!.Header.From} ({Log.LastIndex + 1} of {_source.LastIndex + 1} entries)"),
        LeaderPhase.Confirming => FormattableString.Invariant(
            $"entry {NoOpIndex} is not on a majority yet ({string.Join(", ", _progress.Values.Where(p => p.Match < NoOpIndex).Select(p => p.Voter.Node))} missing)"),
        LeaderPhase.Leading => "no response from a majority of the voters",
        LeaderPhase.Deposed => Deposed!.Describe(),
        _ => throw new InvariantViolation($"{Phase} is no known phase."),
    };

    private string WaitsForPromises()
    {
        var parts = new List<string>();
        var silent = NodesToAsk()
            .Where(n => !_promises.ContainsKey(n) && !_learners.ContainsKey(n) && !_reported.ContainsKey(n))
            .ToArray();
        if (_known is null)
        {
            var empty = _options.ConfiguredVoters.Count(_promises.ContainsKey);
            parts.Add(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{empty} of {_options.ConfiguredVoters.Count} configured voters report an empty state log; "
                    + $"a cluster forms automatically only if all do"));
            if (_promises.Values.GroupBy(p => p.Header.Replica).FirstOrDefault(g => g.Count() > 1) is { } copies)
                parts.Add(
                    $"{string.Join(" and ", copies.Select(p => p.Header.From))} have the same replica UUID: one is a copy of the other's disk");
            if (empty >= Majorities.Of(_options.ConfiguredVoters.Count))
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
        if (_options.Forced is { } forced && forced.Generation <= _known?.Generation)
            parts.Add(FormattableString.Invariant(
                $"cannot force generation {forced.Generation}: generation {_known.Generation} already exists"));
        if (silent.Length > 0)
            parts.Add($"no answer from {string.Join(", ", silent)}");
        parts.AddRange(_learners.Values.Select(l => $"{l.Node} has no vote: {l.Reason.Describe()}"));
        parts.AddRange(_reported
            .Where(h => h.Value.ClusterId != _known?.ClusterId)
            .Select(h => $"{h.Key} holds the log of another cluster ({h.Value.ClusterId})"));
        return string.Join("; ", parts);
    }
}
