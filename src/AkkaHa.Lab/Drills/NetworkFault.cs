using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Lab.Machines;

namespace AkkaHa.Lab.Drills;

/// <summary>A network fault that a drill injects.</summary>
/// <param name="Name">The drill's name.</param>
/// <param name="Description">The help text.</param>
/// <param name="Duration">How long the fault lasts.</param>
/// <param name="Victims">How many nodes it isolates, starting with the CRM's. If 0, no node may be lost.</param>
/// <param name="Faults">Returns the link faults for a lab and its victims.</param>
internal sealed record NetworkFault(
    string Name, string Description, TimeSpan Duration, int Victims,
    Func<LabPlan, ImmutableList<NodeName>, ImmutableList<LinkFault>> Faults)
{
    public static ImmutableList<NetworkFault> All { get; } =
    [
        new(
            "cluster-cut", "Isolate the CRM's node and one other from the cluster networks; disks stay reachable.",
            TimeSpan.FromSeconds(20), 2,
            (plan, victims) => [.. ClusterLinks.SelectMany(link => BothWays(link, plan, victims))]),
        new(
            "one-way", "Drop all packets from the CRM's node to the others; it still receives theirs.",
            TimeSpan.FromSeconds(20), 1,
            (plan, victims) => [.. ClusterLinks.Select(link =>
                new LinkFault(link, Numbers(victims), Numbers(plan.Nodes.Except(victims))))]),
        new(
            "storage-cut", "Disconnect all nodes from storage for 20 s; the cluster networks stay up.",
            TimeSpan.FromSeconds(20), 0,
            (plan, _) =>
            [
                new LinkFault(LabLink.Storage, Numbers(plan.Nodes), [0]),
                new LinkFault(LabLink.Storage, [0], Numbers(plan.Nodes)),
            ]),
        new("loss", "Drop 30 % of the packets on the cluster networks for a minute.", TimeSpan.FromMinutes(1), 0,
            (plan, _) => [.. ClusterLinks.Select(link =>
                new LinkFault(link, Numbers(plan.Nodes), Numbers(plan.Nodes), LossPercent: 30))]),
        new("switch-off", "Lose the switch of the first cluster link for 20 s.", TimeSpan.FromSeconds(20), 0,
            (plan, _) => [new LinkFault(LabLink.Cluster, Numbers(plan.Nodes), Numbers(plan.Nodes))]),
        new(
            "switch-reboot", "Lose both cluster links of all nodes for 20 s; the disks stay reachable.",
            TimeSpan.FromSeconds(20), 0,
            (plan, _) => [.. ClusterLinks.Select(link => new LinkFault(link, Numbers(plan.Nodes), Numbers(plan.Nodes)))]),
    ];

    private static ImmutableList<LabLink> ClusterLinks => [LabLink.Cluster, LabLink.Second];

    private static ImmutableList<LinkFault> BothWays(LabLink link, LabPlan plan, ImmutableList<NodeName> victims)
    {
        var others = Numbers(plan.Nodes.Except(victims));
        return [new LinkFault(link, Numbers(victims), others), new LinkFault(link, others, Numbers(victims))];
    }

    private static ImmutableList<int> Numbers(IEnumerable<NodeName> nodes) => [.. nodes.Select(LabPlan.Number)];
}
