using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <summary>Asks a replica to compare its state after an entry with the leader's.</summary>
/// <param name="Epoch">The leader's epoch.</param>
/// <param name="Entry">The entry.</param>
/// <param name="Digests">The checksum of each part of the leader's state, such as a guest.</param>
internal sealed record CompareState(Epoch Epoch, Token Entry, ImmutableSortedDictionary<string, uint> Digests)
{
    /// <summary>The parts in which a state differs, with its checksums; 0 for a part that it lacks.</summary>
    public ImmutableSortedDictionary<string, uint> DifferencesOf(ImmutableSortedDictionary<string, uint> own) =>
        own.Keys.Union(Digests.Keys)
            .Where(part => own.GetValueOrDefault(part) != Digests.GetValueOrDefault(part))
            .ToImmutableSortedDictionary(part => part, part => own.GetValueOrDefault(part), StringComparer.Ordinal);
}

/// <summary>The reply to <see cref="CompareState"/>.</summary>
internal sealed record StateCompared(
    ReplyHeader Header, long Index, ImmutableSortedDictionary<string, uint> Differences);

/// <summary>The result of a comparison in which a responsive majority has one state, and others have another.</summary>
/// <param name="Notices">Take the votes of the others.</param>
/// <param name="IsLeaderWrong">Whether the leader has adopted a state other than the majority's.</param>
internal sealed record Outvoted(ImmutableArray<OutgoingRequest> Notices, bool IsLeaderWrong);

/// <summary>
/// Compares the voters' states with the leader's, during one epoch. This finds what no checksum does, such as damage
/// to the records of a release that wrote none. A voter is asked after each of its starts, when it has read its disk.
/// </summary>
/// <param name="interval">How often voters that agree are asked again.</param>
/// <param name="canCompare">Whether a node's version can. One that cannot counts as agreeing.</param>
internal sealed class StateComparison(TimeSpan interval, Func<NodeName, bool> canCompare)
{
    private const int MaxPartsShown = 5;

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly Dictionary<NodeName, (StateCompared Reply, TimeSpan At)> _answers = [];
    private readonly Dictionary<NodeName, TimeSpan> _askedAt = [];

    /// <summary>The voters to ask now. They are recorded as asked.</summary>
    public List<NodeName> Due(Leader leader, TimeSpan now)
    {
        var unsettled = leader.Voters.Values
            .Where(voter => voter is { Learner: null, Probing: false } && !HasAgreed(voter, now))
            .Select(voter => voter.Voter.Node)
            .Where(node => canCompare(node) && leader.IsResponsive(node, now))
            .ToList();
        if (unsettled.TrueForAll(node => _askedAt.TryGetValue(node, out var at) && now - at < RetryAfter))
            return [];
        // All at once, because differences can be compared only at one entry.
        unsettled.ForEach(node => _askedAt[node] = now);
        return unsettled;
    }

    public void Record(StateCompared reply, TimeSpan now) => _answers[reply.Header.From] = (reply, now);

    /// <summary>Whether a majority has confirmed the leader's whole state, or one part of it.</summary>
    public bool IsConfirmed(Leader leader, string? part = null) =>
        leader.Configuration!.IsMajority(leader.Voters.Keys.Where(node => _answers.TryGetValue(node, out var answer)
            ? answer.Reply.Differences.IsEmpty || (part is not null && !answer.Reply.Differences.ContainsKey(part))
            : !canCompare(node)));

    /// <summary>Null unless the voters differ, and those that agree could continue without the others.</summary>
    public Outvoted? Judge(Leader leader, TimeSpan now)
    {
        var answers = Answers(leader).ToList();
        var responsive = answers.FindAll(answer => leader.IsResponsive(answer.Header.From, now));
        var right = responsive.Find(one => leader.Configuration!.IsMajority(
            responsive.Where(other => AreEqual(one, other)).Select(other => other.Header.From)));
        if (right is null)
            return null;
        var wrong = answers.FindAll(answer => !AreEqual(answer, right) && AreComparable(answer, right));
        var isLeaderWrong = !right.Differences.IsEmpty;
        return wrong.Count == 0 && !isLeaderWrong ? null : new([.. wrong.Select(Notice)], isLeaderWrong);

        OutgoingRequest Notice(StateCompared answer)
        {
            var (node, voters) = (answer.Header.From, leader.Configuration!);
            var header = new RequestHeader(leader.Epoch.Node, leader.Epoch, voters.Version, voters.VoterOn(node));
            var parts = Listed(answer.Differences.Keys.Union(right.Differences.Keys));
            return new(node, new DamageNotice(header, $"its record of {parts} differs from the majority's"));
        }
    }

    /// <summary>Describes the differences that no majority has settled; null if there are none.</summary>
    public string? Dispute(Leader leader)
    {
        var differing = Answers(leader).Where(answer => !answer.Differences.IsEmpty).ToList();
        if (differing.Count == 0)
            return null;
        var parts = Listed(differing.SelectMany(answer => answer.Differences.Keys).Distinct());
        return $"The state log of {string.Join(" and ", differing.Select(answer => answer.Header.From))} differs from "
            + $"the CRM's in its record of {parts}. A guest starts only if a majority agrees on its record. Start the "
            + "missing voters, so that a majority can decide. If none is missing, remove the guest and add it again";
    }

    private static bool AreEqual(StateCompared one, StateCompared other) =>
        AreComparable(one, other) && one.Differences.SequenceEqual(other.Differences);

    // Two answers are comparable at the same index. One that equals the leader's state is comparable at any index,
    // since it stays equal after every later entry.
    private static bool AreComparable(StateCompared one, StateCompared other) =>
        one.Index == other.Index || one.Differences.IsEmpty || other.Differences.IsEmpty;

    private static string Listed(IEnumerable<string> parts) =>
        string.Join(", ", parts.Take(MaxPartsShown)) + (parts.Skip(MaxPartsShown).Any() ? " and more" : "");

    // The answers of the replicas that have their votes now.
    private IEnumerable<StateCompared> Answers(Leader leader) =>
        from voter in leader.Voters.Values
        where voter.Learner is null
        let answer = _answers.GetValueOrDefault(voter.Voter.Node).Reply
        where answer is not null && voter.IsFrom(answer.Header)
        select answer;

    private bool HasAgreed(VoterProgress voter, TimeSpan now) =>
        _answers.TryGetValue(voter.Voter.Node, out var answer)
        && voter.IsFrom(answer.Reply.Header) && answer.Reply.Differences.IsEmpty && now - answer.At < interval;
}
