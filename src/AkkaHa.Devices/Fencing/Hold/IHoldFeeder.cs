using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>The daemon's view of the watchdog feeder that holds its guests.</summary>
internal interface IHoldFeeder
{
    /// <summary>The hold as the feeder has published it; null if the last lease has not ended for it.</summary>
    GuestHold? Hold { get; }

    /// <summary>Whether the feeder's version can hold guests; null until it has answered.</summary>
    bool? CanHold { get; }

    /// <summary>Whether the feeder would hold those of these guests that run. It touches no storage.</summary>
    bool CanHoldAll(IReadOnlySet<ResourceId> guests);

    /// <summary>Shows the feeder that the daemon is alive, and passes on a lease that may release the hold.</summary>
    /// <param name="leaseUntil">The expiry of the last lease on CLOCK_BOOTTIME, without any extension.</param>
    Task ReportAsync(TimeSpan leaseUntil);
}
