using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>
/// The restricted groups of a guest's partners. They count even while a partner is stopped: its next start would pull
/// the guest along, and restart one that cannot migrate live.
/// </summary>
internal static class UnitGroups
{
    /// <summary>A guest that must run together with this one, and whose group forbids the node; null if none.</summary>
    public static ResourceRecord? Forbidding(ClusterState state, ResourceId guest, NodeName node)
    {
        foreach (var id in state.Affinity.UnitOf(guest))
        {
            if (id != guest && state.Resources.GetValueOrDefault(id) is
                { Removed: false, Requested: RequestedState.Started or RequestedState.Stopped } partner
                && state.GroupOf(partner.Definition)?.Forbids(node) == true)
                return partner;
        }

        return null;
    }
}
