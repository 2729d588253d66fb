using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Decisions.Rules;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Moves;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>
/// Refuses an order that would restart a healthy guest as a side effect, unless the operator allows downtime. Orders
/// from a platform's own HA tools do not pass here: they restart what its manager would.
/// </summary>
internal static class Downtime
{
    /// <param name="before">The state before the order.</param>
    /// <param name="commands">The order's valid commands. The one that the operator gave comes last.</param>
    /// <param name="seen">The observations.</param>
    /// <param name="settings">The placement settings.</param>
    public static string? Refusal(
        ClusterState before, ImmutableArray<LogCommand> commands, Observations seen, PlacementSettings settings)
    {
        var order = commands[^1];
        var restarted = order switch
        {
            SetMaintenance c when before.Nodes[c.Node].Maintenance == c.Enable => [],
            SetMaintenance { Enable: true } c => DrainRestarts.Leaving(before, c.Node, seen, settings),
            SetMaintenance c => DrainRestarts.Returning(before, c.Node).Concat(ByRules()),
            MoveResource c => Partners(before, commands, c.Id),
            PutGroup or PutAffinity => ByRules(),
            SetResource c when ChangesPlacement(before.Resources[c.Definition.Id].Definition, c.Definition) =>
                ByRules(),
            _ => [],
        };
        List<ResourceRecord> guests = [.. restarted.DistinctBy(guest => guest.Id)];
        return DrainRestarts.Refusal(guests) is { } refusal
            ? $"Nothing was changed: {refusal}.{Advice(order, guests[0].Id)}"
            : null;

        IEnumerable<ResourceRecord> ByRules() =>
            RestartedByRules(commands.Aggregate(before, WhatIf.Apply), seen, settings)
                .Except(RestartedByRules(before, seen, settings)).Select(id => before.Resources[id]);
    }

    private static string Advice(LogCommand order, ResourceId guest) => order switch
    {
        SetMaintenance { Enable: false } => $" To leave a guest where it is: akkaha set {guest} --failback off",
        MoveResource move => $" A strict rule keeps {guest} together with {move.Id}.",
        _ => "",
    };

    private static bool ChangesPlacement(ResourceDefinition before, ResourceDefinition after) =>
        before.Group != after.Group || before.Failback != after.Failback;

    private static IEnumerable<ResourceRecord> Partners(
        ClusterState state, ImmutableArray<LogCommand> commands, ResourceId moved) =>
        from move in commands.OfType<MoveResource>()
        let guest = state.Resources[move.Id]
        where move.Id != moved && guest.Owner is not null && MoveRefusals.KindOf(state, move) == MoveKind.Relocate
        select guest;

    // Asks the decisions themselves, without the waits that only postpone a move.
    private static IEnumerable<ResourceId> RestartedByRules(
        ClusterState state, Observations seen, PlacementSettings settings)
    {
        var started = state.Resources.Values.Where(guest => guest.Actual == ActualState.Starting)
            .Aggregate(state, (next, guest) => next.With(guest with { Actual = ActualState.Started }));
        var idle = seen with
        {
            PausedMoves = [],
            Reports = seen.Reports.ToImmutableSortedDictionary(each => each.Key, each => WithoutOperations(each.Value)),
        };
        var unlimited = settings with { MigrationsPerNode = int.MaxValue, SettleTime = TimeSpan.Zero };
        return RuleRepair.Decide(started, idle, unlimited).Concat(Failback.Decide(started, idle, unlimited))
            .Where(move => MoveRefusals.KindOf(started, move) == MoveKind.Relocate).Select(move => move.Id);
    }

    private static NodeReport WithoutOperations(NodeReport report) => report with
    {
        Guests = report.Guests.SetItems(
            from each in report.Guests
            where each.Value.Operation is not null
            select KeyValuePair.Create(each.Key, each.Value with { Operation = null })),
    };
}
