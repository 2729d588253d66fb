using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Gateway;

/// <summary>Guest status without a CRM: current for local guests, and last known for all others.</summary>
internal static class RememberedGuests
{
    /// <summary>Updates a guest's status with what the local LRM knows, or marks it as possibly outdated.</summary>
    /// <param name="remembered">The guest's last status in the state log.</param>
    /// <param name="self">The node that answers.</param>
    /// <param name="here">The guests that its LRM knows; null if it has no LRM or the LRM did not reply.</param>
    public static ResourceStatus Tell(
        ResourceStatus remembered, NodeName self, ImmutableSortedDictionary<ResourceId, GuestReport>? here)
    {
        var guest = here?.GetValueOrDefault(remembered.Id);
        if (guest is { IsReleased: false, State: not GuestState.Incoming })
            return remembered with { Actual = Word(guest.State), Node = self, Reason = guest.Reason ?? "", Blockers = [] };
        var wasActive = remembered.Actual is "started" or "starting" or "stopping" or "migrating";
        if (remembered.Node == self && here is not null && wasActive)
        {
            return remembered with
            {
                Actual = "unknown",
                Reason = $"no longer running on {self}{(guest?.Reason is { } why ? $" ({why.TrimEnd('.')})" : "")}; "
                    + "it may be running on another node",
            };
        }

        return remembered.Node is null
            ? remembered
            : remembered with
            {
                Reason = $"last state known to {self}, "
                    + $"may be outdated{(remembered.Reason.Length > 0 ? $": {remembered.Reason}" : "")}",
            };
    }

    private static string Word(GuestState state) => state switch
    {
        GuestState.Starting => "starting",
        GuestState.Stopping => "stopping",
        GuestState.Sending or GuestState.AtSwitchOver => "migrating",
        GuestState.StopFailed => "error",
        _ => "started",
    };
}
