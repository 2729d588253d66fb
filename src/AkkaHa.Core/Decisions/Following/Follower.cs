using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Following;

/// <summary>The commands that make the state agree with the configuration, and the differences that remain.</summary>
internal sealed record FollowPlan(IReadOnlyList<ImmutableArray<LogCommand>> Batches, ImmutableList<Problem> Problems);

/// <summary>
/// Makes the cluster's state agree with a platform's HA configuration. It compares the two in full, so a pass that is
/// lost or repeated does no harm. What cannot be followed is a problem, and holds up nothing else.
/// </summary>
internal static class Follower
{
    /// <summary>Why an operator must still switch over; null if the cluster has no guest of the platform.</summary>
    public static Problem? NotSwitched(ClusterState state) =>
        state.FeatureLevel >= FeatureLevel.Release06
        && state.Resources.Values.Any(guest => !guest.Removed && FollowedHa.Covers(guest.Definition))
            ? new(
                ProblemKinds.SwitchPending, Problem.WholeCluster,
                "AkkaHa protects its guests, but Proxmox's GUI and ha-manager do not control them yet. "
                + "Run: akkaha proxmox switch-over")
            {
                Remedy = new("akkaha proxmox switch-over", "make AkkaHa the manager of Proxmox's HA"),
            }
            : null;

    /// <summary><paramref name="onStorages"/> assigns a new guest's disks to the cluster's storages.</summary>
    public static FollowPlan Plan(
        ClusterState state, HaConfig config, Observations seen, ManagerSettings settings,
        Func<ResourceDefinition, ResourceDefinition> onStorages)
    {
        var proposals = new Proposals(state, seen, settings);
        List<Problem> problems =
            [.. config.Unknown.Concat(config.Infeasible).Select(text => NotFollowed(Problem.WholeCluster, text))];
        var followed = state.Followed ?? new();
        var rules = new RuleFollower(proposals, config, followed, problems);
        var guests = new GuestFollower(proposals, config, rules, problems, onStorages);

        // The order matters: a deleted rule could conflict with its replacement, and a new rule needs its guests.
        rules.RemoveStaleRules();
        rules.PutGroups();
        var retired = guests.Follow(followed.Retired);
        rules.PutRules();
        rules.RemoveStaleGroups();
        guests.FollowRequestedStates();
        if (config.ShutdownPolicy is { } policy && policy != state.ShutdownPolicy)
            proposals.Record(new SetShutdownPolicy(policy));

        var next = new FollowedHa
        {
            Groups = rules.OwnedGroups,
            Rules = rules.OwnedRules,
            Retired = retired,
            FreezesGuests = followed.FreezesGuests && !state.IsArmed,
        };
        if (!next.IsSameAs(state.Followed))
            proposals.Record(new NoteFollowed(next));
        return new(proposals.Batches, [.. problems]);
    }

    /// <summary>Whether the platform's own manager would convert its groups to rules, if its versions allow.</summary>
    public static bool MayConvertGroups(ClusterState state, HaConfig config) =>
        config.HasOldGroups && state.IsArmed && config.Online.SetEquals(config.Nodes)
        && state.Nodes.Values.Where(node => config.Nodes.Contains(node.Name))
            .All(node => node is { IsOnline: true, Maintenance: false, Leaving: null });

    public static Problem NotFollowed(string subject, string text) => new(ProblemKinds.NotFollowed, subject, text);
}
