using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Moves;

namespace AkkaHa.Core.Node;

/// <summary>Follows what users do on a platform with cluster-wide definitions, where no start guard sees it.</summary>
internal static class PlatformChanges
{
    public static LogCommand? Follow(ResourceRecord guest, NodeName self, PlatformStatus status)
    {
        var isIdle = MoveRefusals.RunsNowhere(guest);
        var isManaged = guest.Requested is RequestedState.Started or RequestedState.Stopped;
        return status switch
        {
            { Exists: false } when isIdle && guest.LastNode == self => new RemoveResource(guest.Id) { Purge = true },
            _ when !status.IsHere || !isManaged => null,
            { HasOtherManager: true } => new SetRequested(guest.Id, RequestedState.Ignored),
            { IsNewlyStarted: true } when guest is { Requested: RequestedState.Stopped, Owner: null } =>
                new SetRequested(guest.Id, RequestedState.Started) { Digest = guest.ChangedIndex },
            _ when isIdle && guest.LastNode != self && !IsRelocated(guest) =>
                new MoveResource(guest.Id, self, MoveKind.Relocate, "it was migrated offline"),
            _ => null,
        };
    }

    /// <summary>Whether an operator has relocated the stopped guest here, so that its definition must follow.</summary>
    public static bool IsAwaited(ResourceRecord guest, NodeName self) => guest.Requested == RequestedState.Stopped
        && MoveRefusals.RunsNowhere(guest) && guest.LastNode == self && IsRelocated(guest);

    private static bool IsRelocated(ResourceRecord guest) => guest.Definition.Driver?.Source != guest.LastNode;
}
