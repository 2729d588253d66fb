using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;

namespace AkkaHa.Protocol.Operator;

/// <summary>What a node gives to each other one, so that its history and its alerts survive it.</summary>
/// <param name="Node">The sender.</param>
/// <param name="Number">Identifies the message in the reply.</param>
/// <param name="Events">Its next events.</param>
/// <param name="Owed">All alerts that it has yet to deliver.</param>
/// <param name="Taken">The alerts that it has taken over from other nodes.</param>
internal sealed record EventCopies(
    NodeName Node, long Number, ImmutableList<EventRecord> Events, ImmutableList<OwedAlert> Owed,
    ImmutableList<OwedAlert> Taken);

/// <summary>Acknowledges <see cref="EventCopies"/>, with the time of the last event known from their sender.</summary>
internal sealed record EventsCopied(NodeName Node, long Number, DateTimeOffset? Last);
