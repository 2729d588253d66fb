using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Gateway;

/// <summary>Guest status without a CRM: current for local guests, and last known for all others.</summary>
internal static class StaleGuestStatus
{
    /// <summary>Updates a guest's status with what the local LRM knows, or marks it as possibly outdated.</summary>
    /// <param name="lastKnown">The guest's last status in the state log.</param>
    /// <param name="self">The node that answers.</param>
    /// <param name="localGuests">The guests that its LRM knows; null if it has no LRM or the LRM did not reply.</param>
    public static ResourceStatus Update(
        ResourceStatus lastKnown, NodeName self, ImmutableSortedDictionary<ResourceId, GuestReport>? localGuests)
    {
        var guest = localGuests?.GetValueOrDefault(lastKnown.Id);
        if (guest is { IsReleased: false, State: not GuestState.Incoming })
        {
            var reason = guest.Standstill == Standstill.Held ? PauseReasons.Text(guest.Standstill, self) : guest.Reason;
            return lastKnown with { Actual = StateName(guest.State), Node = self, Reason = reason ?? "", Blockers = [] };
        }

        var wasActive = lastKnown.Actual is "started" or "starting" or "stopping" or "migrating";
        if (lastKnown.Node == self && localGuests is not null && wasActive)
        {
            return lastKnown with
            {
                Actual = "unknown",
                Reason = $"no longer running on {self}{(guest?.Reason is { } why ? $" ({why.TrimEnd('.')})" : "")}; "
                    + "it may be running on another node",
            };
        }

        return lastKnown.Node is null
            ? lastKnown
            : lastKnown with
            {
                Reason = $"last state known to {self}, "
                    + $"may be outdated{(lastKnown.Reason.Length > 0 ? $": {lastKnown.Reason}" : "")}",
            };
    }

    private static string StateName(GuestState state) => state switch
    {
        GuestState.Starting => "starting",
        GuestState.Stopping => "stopping",
        GuestState.Sending or GuestState.AtSwitchOver => "migrating",
        GuestState.StopFailed => "error",
        _ => "started",
    };
}
