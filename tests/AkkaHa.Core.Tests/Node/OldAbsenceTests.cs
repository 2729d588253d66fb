using AkkaHa.Core.Decisions;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;

namespace AkkaHa.Core.Tests.Node;

public sealed class OldAbsenceTests
{
    private static readonly Session _session = new(new Boot(new NodeName("pve1"), new BootId("b1")), 2);
    private static readonly ResourceDefinition _guest = new(ResourceId.Vm(101), Guid.NewGuid(), "", 64, 1, []);
    private static readonly GuestSearch _search = new(_session, [], [_guest], AsOf: 7);
    private static readonly LocalManager _begun = new LocalManager(_session).Begin([]).Next;

    [Fact]
    public void An_absence_is_reported_for_one_whole_interval()
    {
        var swept = Answered(_begun, found: null).WithoutOldAbsences();

        Assert.Equal(7, swept.Guests[_guest.Id].SearchedAsOf);
        Assert.Empty(swept.WithoutOldAbsences().Guests);
        Assert.Single(Answered(swept, found: null, round: 2).WithoutOldAbsences().Guests);
    }

    [Fact]
    public void A_writer_of_the_disks_and_the_token_of_an_order_stay()
    {
        var written = Answered(_begun, new RunningGuest("other", Guid.Empty, 5, RunState.Running));
        var token = new Token(new(1, _session.Node, 1), 3);
        var ordered = Answered(_begun.Change(new(_guest.Id, _guest.Uuid, GuestState.Stopped, token)).Next, found: null);

        Assert.Equal("other", written.WithoutOldAbsences().WithoutOldAbsences().Guests[_guest.Id].DiskWriter);
        Assert.Equal(token, ordered.WithoutOldAbsences().WithoutOldAbsences().Guests[_guest.Id].Token);
    }

    [Fact]
    public void A_scan_in_progress_still_finds_a_guest_whose_absence_is_dropped()
    {
        var scanning = Answered(_begun, found: null).WithoutOldAbsences().Scan(isUnasked: true).Next.ScanStarted();

        var scanned = scanning.WithoutOldAbsences().Scanned([new("vm-101", _guest.Uuid, 5, RunState.Running)]).Next;

        Assert.Equal(GuestState.Running, scanned.Guests[_guest.Id].State);
    }

    private static LocalManager Answered(LocalManager manager, RunningGuest? found, long round = 1)
    {
        var (asked, effects) = manager.Search(_search with { Round = round });
        return asked.Searched((LocalEffect.Search)effects[0], found).Next;
    }
}
