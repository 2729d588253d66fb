using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Fencing.SelfFence;

/// <summary>
/// Checks the guests of a node without a lease: kills the copies that its permit or its hold does not cover, and
/// acknowledges a denial once nothing runs.
/// </summary>
/// <param name="keeper">The node's freeze state.</param>
/// <param name="guard">Its lease guard, which kills all guests when they may no longer run.</param>
/// <param name="host">The owner of its guests.</param>
/// <param name="bootTime">CLOCK_BOOTTIME.</param>
internal sealed class FrozenGuests(FreezeKeeper keeper, ILeaseGuard guard, IGuestGate host, Func<TimeSpan> bootTime)
{
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(1);

    private readonly TimeSpan _startedAt = bootTime();
    private int _busy;

    private bool HasLease => bootTime() < guard.Until || guard.LeaseFreeSince is not null;

    /// <summary>Runs one heartbeat and one check. Called every <see cref="FreezeKeeper.Interval"/>.</summary>
    public async Task TickAsync()
    {
        keeper.Tick(guard);
        if (HasLease || keeper.State.Permit is null)
            return;
        if (guard.Until > TimeSpan.Zero && keeper.State.DeniedAsOf is null)
            keeper.Notices.FrozenAt = bootTime();
        if (Interlocked.Exchange(ref _busy, 1) == 1)
            return;
        try
        {
            if (keeper.SparesGuests)
                await KillUnownedAsync().ConfigureAwait(false);
            else if (keeper.OpenDenial() is { } denial && await IsEmptyAsync().ConfigureAwait(false))
                keeper.Acknowledge(denial);
        }
        catch (Exception e) when (e is IOException or InvalidOperationException or TimeoutException)
        {
            // The hypervisor does not answer. The next tick asks again.
        }
        finally
        {
            Volatile.Write(ref _busy, 0);
        }
    }

    private async Task KillUnownedAsync()
    {
        foreach (var guest in await host.ListAsync().ConfigureAwait(false))
        {
            if (guest.Id is not { } id || HasLease || IsOwned(id) || !IsFenced(guest))
                continue;
            var isBeforeFirstLease = guard.Until <= _startedAt;
            if (!(await host.KillAsync(id).ConfigureAwait(false)).IsGone || guest.SeemsGone)
                continue;
            if (isBeforeFirstLease && !guest.IsWaiting)
                keeper.Notices.KilledAtStart.Enqueue(guest.Name);
            else if (!IsPermitted(id))
                keeper.Notices.Killed.Enqueue((guest.Name, "this copy does not belong to the node"));
        }

        // Some hypervisors list a manually started guest only after this scan.
        await host.FindStrangersAsync().ConfigureAwait(false);
    }

    private bool IsFenced(RunningGuest guest) => guest.Id is not { } id || !keeper.State.Spared.Contains(id);

    private bool IsOwned(ResourceId id) =>
        keeper.Hold is { IsInPlace: true } hold ? hold.Guests.Contains(id) : IsPermitted(id);

    // Such a guest is killed only because it is not held, which UnheldGuests reports.
    private bool IsPermitted(ResourceId id) => keeper.State.Permit?.Guests.Contains(id) == true;

    private async Task<bool> IsEmptyAsync() =>
        !(await host.FindStrangersAsync().ConfigureAwait(false)).Any(IsFenced)
        && !(await host.ListAsync().ConfigureAwait(false)).Any(IsFenced)
        && keeper.OpenDenial() is not null
        && !HasLease
        && (await host.CloseGateAsync("this node is denied", DrainTimeout, keeper.State.Spared).ConfigureAwait(false))
            .AllDead;
}
