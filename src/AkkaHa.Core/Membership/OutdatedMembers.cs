using AkkaHa.Core.Model;

namespace AkkaHa.Core.Membership;

internal enum OutdatedStep
{
    /// <summary>The cluster is theirs, and may be running guests.</summary>
    Leave,

    /// <summary>The cluster has quorum without them, so they are downed.</summary>
    Refuse,

    /// <summary>More nodes may join. If none does, this node leaves for lack of quorum.</summary>
    Wait,
}

/// <summary>Who must leave a cluster that has members below <see cref="FeatureLevel.Oldest"/>.</summary>
/// <remarks>Levels are Akka.NET roles, so a node learns those of the others only once it has joined them.</remarks>
internal static class OutdatedMembers
{
    /// <summary>How long a refused node gets no answer. It would otherwise join again at once.</summary>
    public static readonly TimeSpan RefusalTime = TimeSpan.FromSeconds(30);

    private static readonly string Oldest = FeatureLevel.Oldest.Version();

    /// <param name="votes">The voters.</param>
    /// <param name="supported">The members that are not outdated.</param>
    /// <param name="wereThereFirst">Whether an outdated one was a member before this node.</param>
    public static OutdatedStep Decide(Electorate votes, IEnumerable<NodeName> supported, bool wereThereFirst) =>
        wereThereFirst ? OutdatedStep.Leave
        : votes.IsMajority(supported) ? OutdatedStep.Refuse
        : OutdatedStep.Wait;

    public static string Refusal(NodeName node) =>
        $"{node} is refused because its AkkaHa is older than {Oldest}. Install {FeatureLevel.Current.Version()} there";

    public static string WhyOutside(IEnumerable<NodeName> outdated) =>
        $"AkkaHa on {string.Join(", ", outdated)} is older than {Oldest}, and cannot share a cluster with "
        + $"{FeatureLevel.Current.Version()}. Install {Oldest} on all nodes first, beginning with this one";
}
