using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>Kills the guests that a hold leaves out, before the watchdog fires.</summary>
internal sealed class UnheldGuests(FreezeKeeper keeper, IGuestGate host)
{
    private TimeSpan? _killedFor;

    /// <summary>Acts once for each hold. It asks for no list first, since held guests may keep a hypervisor busy.</summary>
    public Task KillAsync()
    {
        if (keeper.Hold is not { Phase: HoldPhase.Holding } hold || hold.Since == _killedFor)
            return Task.CompletedTask;
        _killedFor = hold.Since;
        var unheld = (keeper.State.Permit?.Guests ?? []).Except(hold.Guests).Except(keeper.State.Spared);
        return Task.WhenAll(unheld.Select(KillAsync));
    }

    private async Task KillAsync(ResourceId id)
    {
        var reason = keeper.State.Permit?.Migrating.Contains(id) == true
            ? "a guest in a migration cannot be held"
            : "it cannot be held; 'akkaha doctor' names such guests";
        if ((await host.KillAsync(id).ConfigureAwait(false)).Verdict != StopVerdict.NotRunning)
            keeper.Notices.Killed.Enqueue((VmDefinition.NameOf(id), reason));
    }
}
