using System.Collections.Immutable;
using AkkaHa.Core.State.Outages;

namespace AkkaHa.Protocol.Operator;

/// <summary>Asks any node for the outages in its own replica of the state log, so that it needs no quorum.</summary>
internal sealed record OutageQuery : IOperatorQuery<OutageReply>;

/// <summary>The outages, oldest first.</summary>
internal sealed record OutageReply(ImmutableList<Outage> Outages);
