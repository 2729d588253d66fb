using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Moves;

/// <summary>Counts the moves off and onto each node in one round. More at once would only share its bandwidth.</summary>
internal sealed class MoveLimit
{
    private readonly List<(NodeName? From, NodeName? To)> _moves;
    private readonly int _limit;

    public MoveLimit(ClusterState state, PlacementSettings settings)
    {
        _limit = settings.MigrationsPerNode;
        _moves =
        [
            .. from guest in state.Resources.Values
               where guest.Actual is ActualState.Migrating or ActualState.Relocating
               select (guest.Migration?.Source.Node ?? guest.Owner?.Node, guest.Migration?.Target.Node),
        ];
    }

    public bool AllowsLeaving(NodeName node) => _moves.Count(move => move.From == node) < _limit;

    /// <summary>Counts the moves if there is room. A unit needs room for one, so that a large one can move too.</summary>
    public bool TryTake(NodeName target, params IReadOnlyList<ResourceRecord> unit)
    {
        var sources = unit.Select(guest => guest.Owner!.Value.Node).Where(node => node != target).ToList();
        if (!sources.TrueForAll(AllowsLeaving) || _moves.Count(move => move.To == target) >= _limit)
            return false;
        sources.ForEach(source => _moves.Add((source, target)));
        return true;
    }
}
