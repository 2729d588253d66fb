using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Membership;

namespace AkkaHa.Core.Log.Leading;

/// <summary>Says why a leader refuses a proposal.</summary>
internal sealed class ProposalCheck(Replication leader, TimeSpan now)
{
    public string? Refusal(ImmutableArray<LogCommand> commands)
    {
        if (commands.IsEmpty)
            return "a proposal needs a command";
        var open = leader.Log.LastIndex - leader.CommitIndex;
        if (open + commands.Length > leader.Options.Settings.MaxUncommittedEntries)
            return string.Create(
                CultureInfo.InvariantCulture,
                $"{open} entries are already waiting for a majority, and {commands.Length} more would exceed the "
                + $"limit of {leader.Options.Settings.MaxUncommittedEntries}");
        if (commands.Any(c => c is Genesis or NoOp))
            return "genesis and no-op entries are written by the log itself";
        if (commands.OfType<SetConfiguration>().FirstOrDefault() is not { } change)
            return null;
        var current = leader.Configuration!;
        var unknown = change.Voters.Values.FirstOrDefault(v => v.Replica == Guid.Empty && current.VoterOn(v.Node) != v);
        return commands.Length > 1 ? "a voter change must be proposed alone"
            : current.Index > leader.CommitIndex ? string.Create(
                CultureInfo.InvariantCulture,
                $"the change of the voters at entry {current.Index} is not committed yet, "
                + $"and voters change one at a time")
            : change.Generation != current.Generation ? "a new generation is forced by an operator, not proposed"
            : unknown is not null ? $"the replica of {unknown.Node} is not known"
            : ConfigurationChange.Refuse(current, change.Voters) ?? RefuseWithoutHealthyMajority(current, change);
    }

    // A change that the healthy voters cannot commit would block the log for good. The new voter is not counted.
    private string? RefuseWithoutHealthyMajority(Configuration current, SetConfiguration change)
    {
        var staying = change.Voters.Values.Count(v => current.VoterOn(v.Node)?.Replica == v.Replica && IsHealthy(v));
        // Except when a sole voter adds a second one, which is impossible without counting it.
        var needed = current.Voters.Count == 1 ? 1 : Majorities.Of(change.Voters.Count);
        if (staying < needed)
            return FormattableString.Invariant(
                $"only {staying} of the remaining voters are healthy, and {needed} are needed to commit the change");
        var healthy = current.Voters.Values.Count(IsHealthy);
        return healthy >= current.Majority ? null
            : string.Create(
                CultureInfo.InvariantCulture,
                $"only {healthy} of {current.Voters.Count} voters are healthy, and {current.Majority} are "
                + $"needed to change them");
    }

    private bool IsHealthy(Voter voter) =>
        leader.Voters.TryGetValue(voter.Node, out var p) && p.Voter.Replica == voter.Replica && p.Learner is null
        && p.HeardAt is { } at && now - at <= leader.Options.Settings.RetryAfterMax;
}
