using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Gateway;

/// <summary>What a node can say of guests without a CRM: of those that live on it what it sees, of all others what it remembers.</summary>
internal static class RememberedGuests
{
    /// <summary>A guest, with what is known told apart from what is old.</summary>
    /// <param name="remembered">The guest as the state log had it last.</param>
    /// <param name="self">The node that answers.</param>
    /// <param name="here">The guests that its LRM knows; null where it has not answered, and where there is none.</param>
    public static ResourceStatus Tell(ResourceStatus remembered, NodeName self, ImmutableSortedDictionary<ResourceId, GuestReport>? here)
    {
        var guest = here?.GetValueOrDefault(remembered.Id);
        if (guest is { IsReleased: false, State: not GuestState.Incoming })
            return remembered with { Actual = Word(guest.State), Node = self, Reason = guest.Reason ?? "", Blockers = [] };
        if (remembered.Node == self && here is not null && remembered.Actual is ("started" or "starting" or "stopping" or "migrating"))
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
