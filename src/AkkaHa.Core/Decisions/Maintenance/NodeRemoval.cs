using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Credentials;

namespace AkkaHa.Core.Decisions.Maintenance;

/// <summary>The next step in removing a node. All members are null once the node is gone.</summary>
internal sealed record NodeRemoval(string? WaitsFor = null, LogCommand? Command = null, string? Refusal = null)
{
    /// <summary>
    /// The node is forgotten before it loses its vote and leaves, so that it is not fenced for leaving.
    /// </summary>
    public static NodeRemoval Next(ClusterState state, NodeName name, Observations seen)
    {
        var voters = state.Configuration!.Voters;
        if (state.Roster.Removed.Contains(name))
        {
            return voters.ContainsKey(name) ? new($"removing the vote of {name}")
                : seen.Members.Contains(name) ? new($"waiting for {name} to leave")
                : Revocation(state, name, seen);
        }

        var remove = new RemoveNode(name);
        if ((remove.Obstacle(state) ?? VoteRefusal(state, name, seen)) is { } refusal)
            return new(Refusal: refusal);
        if (state.Nodes.GetValueOrDefault(name) is not { IsOnline: true } node)
            return new($"removing {name}", remove);
        if (!node.Maintenance)
            return new($"evacuating {name}", new SetMaintenance(name, Enable: true));
        if (seen.ReportOf(node) is not { } report || !seen.Reached.Contains(name))
            return new($"waiting for a report from {name}");
        var left =
            remove.Guests(state).Union(report.Guests.Values.Where(g => !g.IsReleased).Select(g => g.Id)).ToList();
        return left.Count > 0 ? new($"still on {name}: {string.Join(", ", left)}") : new($"removing {name}", remove);
    }

    // Last, because the node needs its certificate to learn that it is removed.
    private static NodeRemoval Revocation(ClusterState state, NodeName name, Observations seen)
    {
        var retire = new RetireCertificate(name, seen.Clock);
        if (!retire.IsDue(state.Credentials))
            return new();
        return RevocationChecks.Unreported(state, seen) is { IsEmpty: false } unknown
            ? new($"waiting for the certificate of {string.Join(", ", unknown)}")
            : new($"revoking the certificate of {name}", retire);
    }

    private static string? VoteRefusal(ClusterState state, NodeName name, Observations seen)
    {
        var staying = state.Configuration!.Voters.Remove(name).Keys.ToList();
        if (!staying.Exists(state.Nodes.ContainsKey))
            return $"{name} is the last voter that can host the CRM. Give another node a vote: akkaha voter add NODE";
        return staying.Count(seen.Reached.Contains) < Majorities.Of(staying.Count)
            ? $"Without {name} the cluster would lose quorum. "
                + $"First bring back or remove {string.Join(", ", staying.Except(seen.Reached))}."
            : null;
    }
}
