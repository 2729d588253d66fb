using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.Resources;

/// <summary>
/// Ends a stop whose reason is gone, before its timeout kills the guest. The owner has never left may-run, so the guest
/// is started as before. The new token makes the owner abandon the stop and report the guest again.
/// </summary>
internal sealed record WithdrawStop(ResourceId Id) : LogCommand
{
    public Applied Apply(ClusterState state, LogEntry entry) => ResourceTransitions.Change(state, Id, guest =>
        guest is { Actual: ActualState.Stopping or ActualState.Relocating, IsSplit: false, Owner: { } owner }
        && guest.MayStartOn(owner.Boot)
            ? state.With(guest.Evidence.Confirmed() with
            {
                Token = entry.Token,
                LastNode = owner.Node,
                LostStorage = null,
                PreferredNode = null,
                Reason = null,
            })
            : new Applied(state, $"{Id}: it has no stop that can be withdrawn."));
}
