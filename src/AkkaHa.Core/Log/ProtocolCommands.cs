using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <summary>Entry 0 of every log. It creates the cluster with these voters, as generation 1.</summary>
/// <param name="ClusterId">The new cluster's id.</param>
/// <param name="Voters">
/// The voters. One that had not responded when an operator forced the genesis has an empty UUID, and is a learner until
/// it is replaced.
/// </param>
internal sealed record Genesis(Guid ClusterId, ImmutableSortedDictionary<NodeName, Voter> Voters) : LogCommand
{
    /// <inheritdoc />
    public override string Describe() => $"Genesis {{{string.Join(' ', Voters.Keys)}}}";
}

/// <summary>Changes the voters as soon as it is appended. Validated by <see cref="ConfigurationChange"/>.</summary>
/// <param name="Generation">The previous generation, or a higher one if an operator forced new expected votes.</param>
/// <param name="Voters">The complete new set of voters.</param>
internal sealed record SetConfiguration(long Generation, ImmutableSortedDictionary<NodeName, Voter> Voters) : LogCommand
{
    /// <summary>
    /// In a new generation, the nodes that the operator named as dead. A restored log may list further voters that have
    /// lost their vote since, and those are not known to be off. Empty in entries of earlier versions, where it means
    /// all nodes that lose their vote.
    /// </summary>
    public ImmutableSortedSet<NodeName> Dead { get; init; } = [];

    /// <summary>Like <see cref="MarkRestore.VoidsOrders"/>, for a new generation.</summary>
    public bool VoidsOrders { get; init; }

    /// <summary>Like <see cref="MarkRestore.Disarms"/>, for a new generation.</summary>
    public bool Disarms { get; init; }

    /// <inheritdoc />
    public override string Describe() =>
        FormattableString.Invariant($"SetConfiguration g{Generation} {{{string.Join(' ', Voters.Keys)}}}");
}

/// <summary>An epoch's first entry. It changes nothing, but its commit also commits the adopted tail.</summary>
internal sealed record NoOp : LogCommand;

/// <summary>The sole voter was restored from a backup. Entries committed after that backup are missing.</summary>
internal sealed record MarkRestore : LogCommand
{
    /// <summary>
    /// Whether the log's open orders are void. False in entries of earlier versions, which resumed them.
    /// </summary>
    public bool VoidsOrders { get; init; }

    /// <summary>
    /// Whether HA is disarmed until an operator has reviewed the restored state. A guest that was removed after the
    /// backup may be running where HA cannot see it.
    /// </summary>
    public bool Disarms { get; init; }
}
