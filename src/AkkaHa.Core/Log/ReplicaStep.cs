using System.Collections.Immutable;

namespace AkkaHa.Core.Log;

/// <summary>
/// The result of one input to a replica. <see cref="Persist"/> is written first. <see cref="ThenSend"/> may be sent
/// only once these events and those of all earlier steps are durable. A crash in between loses the replies but keeps
/// the promise.
/// </summary>
/// <param name="Next">The next state. It may handle further inputs before the events are durable.</param>
/// <param name="Persist">Events for the journal, in order.</param>
/// <param name="ThenSend">Replies to send once the events are durable.</param>
internal sealed record ReplicaStep(
    Replica Next, ImmutableArray<JournalEvent> Persist, ImmutableArray<OutgoingReply> ThenSend);
