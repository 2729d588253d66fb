using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Fencing.Watchdog;

namespace AkkaHa.Node;

/// <summary>
/// Releases the watchdog of a lease-free boot when its daemon exits, for whatever reason. No proof relies on it until a
/// later daemon has armed it again and confirmed that.
/// </summary>
internal sealed class WatchdogRelease(LeaseGuard guard, FeederClient? feeder) : IAsyncDisposable
{
    public async ValueTask DisposeAsync()
    {
        if (feeder is null || !guard.StayLeaseFree() || !await guard.EndHoldAsync().ConfigureAwait(false))
            return;
        // It would take the end of the feeder for the end of the lease, and kill the guests.
        guard.Dispose();
        await feeder.ReleaseAsync(guard.Terms.IsRestarting).ConfigureAwait(false);
    }
}
