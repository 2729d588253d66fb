using System.Collections.Immutable;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Doctor;

/// <summary>Turns the cluster's problems into findings.</summary>
internal static class ProblemCheck
{
    /// <summary>Listed by <see cref="SpareCheck"/>, because they also fail its item of the checklist.</summary>
    public static ImmutableList<ProblemKind> OfVotes { get; } =
        [ProblemKinds.VoteSilent, ProblemKinds.VoteMismatch, ProblemKinds.NoSpareVote];

    /// <summary>Listed by <see cref="FenceCheck"/>, for the same reason.</summary>
    public static ImmutableList<ProblemKind> OfFencing { get; } =
        [ProblemKinds.FalseProof, ProblemKinds.FenceDeviceDistrusted, ProblemKinds.NoFencing];

    /// <summary>All other problems. The other checks report a daemon or CRM that does not answer.</summary>
    public static async Task<IEnumerable<Finding>> Run(ClusterQueries cluster)
    {
        try
        {
            var status = await cluster.Ask((client, node) => client.Ask(node, StatusRequest.Instance))
                .ConfigureAwait(false);
            return Findings(status, kind =>
                !OfVotes.Contains(kind) && !OfFencing.Contains(kind) && !(status.IsStale && kind.IsState));
        }
        catch (ClusterQueryException)
        {
            return [];
        }
    }

    public static IEnumerable<Finding> Findings(StatusReply status, Func<ProblemKind, bool> isWanted) =>
        from problem in ProblemList.Of(status)
        where isWanted(problem.Kind)
        select ToFinding(problem);

    public static Finding ToFinding(Problem problem) => new(problem.NeedsAttention, $"{problem.Text.TrimEnd('.')}.")
    {
        IsOpen = problem.MutedUntil is not null || problem.Kind == ProblemKinds.NfsLockDelay,
    };
}
