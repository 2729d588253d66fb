using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Credentials;

namespace AkkaHa.Core.Decisions;

/// <summary>Keeps a revocation from causing an outage: a node whose certificate is revoked is lost.</summary>
internal static class RevocationChecks
{
    public static string? Refusal(ClusterState state, RevokeCertificate command, Observations seen)
    {
        if (Unreported(state, seen) is { IsEmpty: false } unknown)
        {
            return $"Nothing was revoked: the certificate of {string.Join(", ", unknown)} is not known yet. "
                + "Try again in a few seconds. Without akkaha.tls there is nothing to revoke.";
        }

        var book = state.Credentials;
        var cutOff = book.NodesCoveredBy(command.Revocations(book)).Intersect(seen.Members);
        if (cutOff.IsEmpty)
            return null;
        var names = string.Join(", ", cutOff);
        var voters = state.Configuration!.Voters.Keys.ToList();
        var left = seen.Reached.Intersect(voters).Except(cutOff).Except(book.NodesCoveredBy(book.Revocations));
        if (left.Count < Majorities.Of(voters.Count) || !left.Any(state.Nodes.ContainsKey))
        {
            return $"Nothing was revoked: without {names} the cluster would lose quorum. Bring back the missing nodes, "
                + "or run 'akkaha certificate renew' and revoke the old certificate with --serial.";
        }

        var guests = state.Resources.Values.Where(guest => !guest.Removed && cutOff.Any(guest.Occupies)).ToList();
        return guests.Count == 0 || command.IsForced
            ? null
            : $"Nothing was revoked: {names} would be cut off and fenced, with "
                + $"{string.Join(", ", guests.Select(guest => guest.Id))}. Drain it first "
                + $"(akkaha maintenance {cutOff[0]} --enable --wait), or use --force.";
    }

    /// <summary>The reachable members of which nobody can tell yet whether a revocation would cut them off.</summary>
    public static ImmutableSortedSet<NodeName> Unreported(ClusterState state, Observations seen) =>
        seen.Reached.Except(state.Credentials.Nodes.Keys).Except(state.Roster.Removed);
}
