using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Guard;

/// <summary>
/// The guests of a host that the cluster did not manage when the host last had the list. After a boot they need not
/// wait for a new list, which may depend on them: a router's host has no quorum until the router runs.
/// </summary>
/// <param name="Guests">Their UUIDs.</param>
/// <param name="AsOf">The last entry of the log that the list reflected.</param>
/// <param name="Unlisted">The managed guests that the list left out.</param>
internal sealed record KnownUnmanaged(
    ImmutableSortedSet<Guid> Guests, Token AsOf, ImmutableSortedSet<ResourceId> Unlisted)
{
    /// <param name="reply">A reply with a list.</param>
    /// <param name="defined">The guests that are defined on the host.</param>
    public static KnownUnmanaged Of(GuardReply reply, IEnumerable<Guid> defined) => new(
        [.. defined.Except(reply.Unlisted).Except(reply.List!.Select(entry => entry.Uuid))],
        reply.AsOf,
        reply.UnlistedIds);

    /// <summary>
    /// Whether a disk's owner record may be that of a managed guest. Records are never deleted, so an older one is left
    /// from a removed guest, unless the list names that guest's disks or left the guest out.
    /// </summary>
    public bool IsContradictedBy(OwnershipRecord record) =>
        record.Token > AsOf || record.Guest is not { } guest || Unlisted.Contains(guest);
}
