using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Watchdog;

namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>Reads the hold from the feeder's file, and reports to the feeder on its socket.</summary>
internal sealed class FeederHold(FeederClient feeder, HoldFile file, HoldSurvey survey) : IHoldFeeder
{
    public GuestHold? Hold => file.Read();

    public bool? CanHold { get; private set; }

    public bool CanHoldAll(IReadOnlySet<ResourceId> guests) => survey.CanHoldAll(guests);

    public async Task ReportAsync(TimeSpan leaseUntil) =>
        CanHold = await feeder.SendLeaseAsync(leaseUntil).ConfigureAwait(false) ?? CanHold;
}
