using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.MayRun;

/// <summary>
/// Where an administrator can have started a guest with supported tools, unnoticed by the cluster. Only there is
/// a silent host a reason to wait.
/// </summary>
internal static class ManualStarts
{
    /// <summary>Whether supported tools can start the guest on the host, or migrate it there, without asking.</summary>
    public static bool ArePossible(ClusterState state, NodeRecord host, ResourceRecord guest) =>
        host.TakesMovedGuests && !GuardedHosts.IsGuarded(state, host.Name, guest);

    /// <summary>The given boots that join may-run when a manual start has to be ruled out.</summary>
    public static ImmutableSortedSet<Boot> Suspects(
        ClusterState state, ResourceRecord guest, ImmutableSortedSet<Boot> boots) =>
        boots.Except(boots.Where(boot => IsExempt(state, state.Nodes[boot.Node], guest)));

    /// <summary>Whether the log leaves the host out when a manual start has to be ruled out.</summary>
    public static bool IsExempt(ClusterState state, NodeRecord host, ResourceRecord guest) =>
        state.ExemptsHosts && !ArePossible(state, host, guest);
}
