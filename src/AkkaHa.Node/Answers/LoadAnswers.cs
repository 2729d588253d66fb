using AkkaHa.Client;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Answers;

/// <summary>Load, balancing and the checklists as the API returns them.</summary>
internal static class LoadAnswers
{
    public static ClusterActivity Of(ActivityReply reply) => new(
        reply.Nodes.ConvertAll(n =>
            new NodeUsage(n.Node.Value, (int)n.Capacity.Cpus, (int)n.Capacity.MemoryMib, Share(n.Used, n.Capacity))),
        reply.Migrations.ConvertAll(m => new RunningMigration(m.Id.ToString(), m.From.Value, m.To.Value, m.Percent)));

    public static RebalancePlan Of(RebalanceReply reply) => new(
        reply.Plan.Nodes.ConvertAll(n =>
            new RebalancedNode(n.Node.Value, Share(n.Before, n.Capacity), Share(n.After, n.Capacity))),
        [.. reply.Plan.Moves.SelectMany(m => m.Guests, (m, id) => new RebalanceMove(id.ToString(), m.From.Value, m.To.Value))],
        reply.Plan.IsBalanced,
        reply.IsRunning);

    public static IReadOnlyList<ChecklistItem> Of(ChecklistReply reply) =>
    [
        .. reply.Minimum.Select(point => new ChecklistItem(point.Name, true, point.Problem, point.Remedy)),
        .. reply.Production.Select(point => new ChecklistItem(point.Name, false, point.Problem, point.Remedy)),
    ];

    private static Utilization Share(Usage used, Usage capacity) =>
        new(Percent(used.Cpus / capacity.Cpus), Percent(used.MemoryMib / capacity.MemoryMib));

    private static int Percent(double share) => Math.Clamp((int)Math.Round(100 * share), 0, 100);
}
