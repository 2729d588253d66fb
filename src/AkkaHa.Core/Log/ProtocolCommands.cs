using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <summary>Entry 0 of every log: the cluster comes into being with these voters, as generation 1.</summary>
/// <param name="ClusterId">The new cluster's id.</param>
/// <param name="Voters">Who votes; a voter that had not answered when an operator forced the genesis has the empty UUID, and learns until it is replaced.</param>
public sealed record Genesis(Guid ClusterId, ImmutableSortedDictionary<NodeName, Voter> Voters) : LogCommand
{
    /// <inheritdoc />
    public override string Describe() => $"Genesis {{{string.Join(' ', Voters.Keys)}}}";
}

/// <summary>Other voters, in force from the append of this entry on. Validated by <see cref="ConfigurationChange"/>.</summary>
/// <param name="Generation">The configuration's generation: that of the one before, or one more where an operator forced new expected votes.</param>
/// <param name="Voters">All voters from now on.</param>
public sealed record SetConfiguration(long Generation, ImmutableSortedDictionary<NodeName, Voter> Voters) : LogCommand
{
    /// <summary>
    /// In a new generation, the nodes that the operator has named as dead. A restored log may count others as voters that have lost their vote since, and nobody says that those
    /// are off. Empty in entries of earlier versions, which stand for all that lose their vote.
    /// </summary>
    public ImmutableSortedSet<NodeName> Dead { get; init; } = [];

    /// <summary>In a new generation, as <see cref="MarkRestore.VoidsOrders"/>.</summary>
    public bool VoidsOrders { get; init; }

    /// <summary>In a new generation, as <see cref="MarkRestore.Disarms"/>.</summary>
    public bool Disarms { get; init; }

    /// <inheritdoc />
    public override string Describe() => FormattableString.Invariant($"SetConfiguration g{Generation} {{{string.Join(' ', Voters.Keys)}}}");
}

/// <summary>Changes nothing: the first entry of an epoch, whose commit carries the adopted tail with it.</summary>
public sealed record NoOp : LogCommand;

/// <summary>The only voter was restored from a backup: what it had committed since is missing before this entry.</summary>
public sealed record MarkRestore : LogCommand
{
    /// <summary>Whether the orders that the log has open count no more. False in entries of earlier versions, which took them up again.</summary>
    public bool VoidsOrders { get; init; }

    /// <summary>Whether HA is held back until an operator has looked at what the backup wants: a guest that was removed since may run where HA cannot see it.</summary>
    public bool Disarms { get; init; }
}
