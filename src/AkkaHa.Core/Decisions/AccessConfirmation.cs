using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions;

/// <summary>Decides when a node's list of revocations stays current although no CRM has confirmed it.</summary>
internal static class AccessConfirmation
{
    private static readonly TimeSpan LongestElection = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Nothing is revoked during an election, and operators need access most while a node is failing.
    /// </summary>
    public static bool OutlastsElection(
        ImmutableSortedSet<NodeName> reachable, ImmutableSortedSet<NodeName> voters, TimeSpan sinceAnswer) =>
        reachable.Intersect(voters).Count >= Majorities.Of(voters.Count) && sinceAnswer < LongestElection;
}
