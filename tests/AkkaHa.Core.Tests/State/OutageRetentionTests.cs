using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Outages;

namespace AkkaHa.Core.Tests.State;

public sealed class OutageRetentionTests
{
    private static readonly DateTimeOffset Time = DateTimeOffset.UnixEpoch;

    [Fact]
    public void A_crashing_guest_displaces_no_outage_of_a_node()
    {
        var crashes = Enumerable.Range(2, 100).Select(id => Past(id, OutageCause.Crashed));

        var kept = OutageRetention.Trim([Past(1, OutageCause.Lost), .. crashes]);

        Assert.Equal([1, .. Enumerable.Range(77, 25)], kept.Select(outage => (int)outage.Id));
    }

    [Fact]
    public void Large_outages_are_dropped_sooner_unless_they_are_open_or_owe_an_alert()
    {
        var large = Past(0, OutageCause.Lost, guests: 1000);
        ImmutableList<Outage> outages =
        [
            large with { Id = 1, EndedAt = null }, large with { Id = 2, BackAt = null },
            large with { Id = 3, Alerted = OutageStage.Begun },
            large with { Id = 4 }, large with { Id = 5 }, large with { Id = 6 },
        ];

        Assert.Equal([1, 2, 3, 5, 6], OutageRetention.Trim(outages).Select(outage => outage.Id));
    }

    private static Outage Past(int id, OutageCause cause, int guests = 1) => new(id, cause, new("pve1"), Time)
    {
        EndedAt = Time,
        BackAt = Time,
        Alerted = OutageStage.Ended,
        Guests = Enumerable.Range(100, guests).Select(ResourceId.Vm)
            .ToImmutableSortedDictionary(guest => guest, guest => new OutageGuest(guest, "")),
    };
}
