using System.Collections.Immutable;
using AkkaHa.Cluster.Crm;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Cluster.Tests.Crm;

public sealed class StatusReportTests
{
    [Fact]
    public void A_guest_that_was_just_added_does_not_count_as_unmanaged()
    {
        var added = new ResourceDefinition(ResourceId.Vm(100), Guid.NewGuid(), "", 512, 1, []);
        var state = ClusterState.Empty.With(new ResourceRecord(added, RequestedState.Started, ActualState.Started));
        var reported = ForeignLoad.Of([new(added.Uuid, 512, 1), new(Guid.NewGuid(), 512, 1)], others: 1);

        Assert.Equal(3, StatusReport.CountUnmanaged(reported, ClusterState.Empty));
        Assert.Equal(2, StatusReport.CountUnmanaged(reported, state));
    }

    [Fact]
    public void A_newly_added_guest_is_shown_as_waiting_and_not_as_failed()
    {
        Boot[] boots = [new(new("pve1"), new("a")), new(new("pve2"), new("b"))];
        var added = new ResourceRecord(new ResourceDefinition(ResourceId.Vm(100), Guid.NewGuid(), "", 512, 1, []), RequestedState.Started, ActualState.Recovery)
        {
            MayRun = [.. boots],
            Unheard = [.. boots],
        };

        // One node has answered, and the guest waits for the other.
        var state = ClusterState.Empty.With(new NodeRecord(boots[0].Node, "machine-1", NodeCondition.Online) { Admitted = boots[0], Session = new Session(boots[0], 1) });
        var report = new NodeReport(new Session(boots[0], 1), "machine-1", 1, 1024, ImmutableSortedDictionary<ResourceId, GuestReport>.Empty);
        var seen = new Observations { Now = TimeSpan.Zero, LeadingSince = TimeSpan.Zero, Members = [boots[0].Node, boots[1].Node], Reports = ImmutableSortedDictionary<NodeName, NodeReport>.Empty.Add(boots[0].Node, report) };
        var blockers = Explain.Of(state.With(added), seen, PlacementSettings.Default, added.Id)!.Blockers;

        const string Wait = "waits for pve2 to report whether it runs there";
        Assert.Equal([Wait], StatusReport.Remarks(added, state, seen, blockers));
        Assert.Equal(["crashed", Wait], StatusReport.Remarks(added with { Reason = "crashed" }, state, seen, blockers));
    }
}
