using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Model;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Crm;

public sealed class WaitingGuestsTests
{
    [Fact]
    public void A_guest_that_finds_no_node_is_told_once_with_the_reason()
    {
        var cluster = new Cluster(2, memoryMib: 100).Add(1, Cluster.Definition(1, memoryMib: 5000)).Run();
        var waiting = new WaitingGuests();

        Assert.Empty(Look(0));
        Assert.Empty(Look(20));
        var told = Assert.Single(Look(30));
        Assert.Equal(Cluster.Vm(1), told.Id);
        Assert.Contains("MiB", told.Text, StringComparison.Ordinal);
        Assert.Empty(Look(60));

        ImmutableList<WaitingGuest> Look(int seconds)
        {
            (waiting, var news) = waiting.Check(cluster.State, cluster.Seen() with { Now = TimeSpan.FromHours(1) + TimeSpan.FromSeconds(seconds) }, PlacementSettings.Default);
            return news;
        }
    }

    [Fact]
    public void Guests_that_wait_for_a_node_which_does_not_come_back_from_its_reboot_are_told_in_one_sentence()
    {
        var cluster = new Cluster(2).Add(1, on: 1).Add(2, on: 1).Run();
        foreach (var vm in new[] { 1, 2 })
            cluster.Change(state => state.With(state.Resources[Cluster.Vm(vm)] with { Actual = ActualState.Frozen, Owner = null, MayRun = [] }));
        var seen = cluster.Seen();
        var (waiting, _) = new WaitingGuests().Check(cluster.State, seen, PlacementSettings.Default);

        Assert.Empty(waiting.Check(cluster.State, seen with { Now = seen.Now + TimeSpan.FromMinutes(5) }, PlacementSettings.Default).News);
        var told = Assert.Single(waiting.Check(cluster.State, seen with { Now = seen.Now + TimeSpan.FromMinutes(10) }, PlacementSettings.Default).News);
        Assert.Contains("vm:1 and 1 more cannot start: pve1", told.Text, StringComparison.Ordinal);
        Assert.Contains("akkaha thaw vm:1", told.Text, StringComparison.Ordinal);
    }
}
