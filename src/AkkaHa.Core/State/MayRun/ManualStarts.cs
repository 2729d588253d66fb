using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.MayRun;

/// <summary>
/// Where and when an administrator can have started a guest with supported tools, unnoticed by the cluster. Only
/// then is a silent host a reason to wait.
/// </summary>
internal static class ManualStarts
{
    // A failover takes seconds. An administrator who waits longer may start the guest manually.
    private static readonly TimeSpan LateAfter = TimeSpan.FromSeconds(30);

    /// <summary>Whether supported tools can start the guest on the host, or migrate it there, without asking.</summary>
    public static bool ArePossible(ClusterState state, NodeRecord host, ResourceRecord guest) =>
        host.TakesMovedGuests && !GuardedHosts.IsGuarded(state, host.Name, guest);

    /// <summary>Whether the guest has been down for long enough. An unknown time counts as long.</summary>
    public static bool IsLate(ResourceRecord guest, DateTimeOffset now) =>
        guest is { Owner: null, AwaySince: null, UnseenSince: null }
        || IsLongAgo(guest.AwaySince, now)
        || IsLongAgo(guest.UnseenSince, now);

    /// <summary>The given boots that join may-run when a manual start has to be ruled out.</summary>
    public static ImmutableSortedSet<Boot> Suspects(
        ClusterState state, ResourceRecord guest, ImmutableSortedSet<Boot> boots) =>
        boots.Except(boots.Where(boot => IsExempt(state, state.Nodes[boot.Node], guest)));

    /// <summary>Whether the log leaves the host out when a manual start has to be ruled out.</summary>
    public static bool IsExempt(ClusterState state, NodeRecord host, ResourceRecord guest) =>
        state.ExemptsHosts && !ArePossible(state, host, guest);

    private static bool IsLongAgo(DateTimeOffset? since, DateTimeOffset now) => now - since >= LateAfter || now < since;
}
