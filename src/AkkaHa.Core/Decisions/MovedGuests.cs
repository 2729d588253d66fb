using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions;

/// <summary>
/// A guest that somebody has migrated, and that no node runs. It may have ended where it went, or live on a host that is no node. Its hypervisor does not say where it went, so
/// only a person knows.
/// </summary>
public static class MovedGuests
{
    private const string Lead = "it was migrated away from ";

    /// <summary>Whether that is why a resource is in error.</summary>
    public static bool IsReason(string reason) => reason.StartsWith(Lead, StringComparison.Ordinal);

    /// <summary>What takes the place of a start once all nodes have answered; null where the guest may be started.</summary>
    internal static ParkResource? Park(ResourceRecord resource) => resource is { IsMovedByHand: true, MayRun.IsEmpty: true }
        ? new ParkResource(resource.Id, $"{Lead}{resource.LastNode} by hand, and no node runs it. It may run on a host that is no node, so HA does not start it. "
            + $"If it runs there: akkaha remove {resource.Id}. If it is off, or back on a node: akkaha clear {resource.Id}")
        : null;
}
