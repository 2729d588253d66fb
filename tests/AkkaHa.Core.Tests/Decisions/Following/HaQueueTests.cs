using AkkaHa.Core.Decisions.Following;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Following;

public sealed class HaQueueTests : FollowedCluster
{
    private static readonly ResourceId _vm = Cluster.Vm(100);

    public HaQueueTests()
    {
        List(100);
        Follow();
    }

    private HaGuest Shown => Status.Guests.Single(guest => guest.Id == _vm);

    [Fact]
    public void A_stop_writes_the_requested_state_and_keeps_its_timeout()
    {
        Assert.True(Shown is { State: HaGuestState.Started, IsRunning: true });

        Serve(new HaRequest.Stop("stop", _vm, TimeSpan.FromSeconds(7)));
        Assert.Equal(TimeSpan.FromSeconds(7), Cluster[100].StopWithin);
        Follow();

        Assert.Equal(ListedState.Stopped, Config.Guests[_vm].State);
        Assert.True(Shown is { State: HaGuestState.Stopped, IsRunning: false });
    }

    [Fact]
    public void A_drain_that_Proxmox_orders_restarts_a_guest_that_cannot_migrate_live()
    {
        Cluster.Change(state => state.With(state.Nodes[Cluster.Node(1)] with { MigratesLive = false }));
        Cluster.Starts.Clear();

        foreach (var isOn in new[] { true, false })
        {
            Serve(new HaRequest.Maintenance("maintenance", Cluster.Node(1), isOn));
            Cluster.Run();
        }

        Assert.Equal([(_vm, Cluster.Node(2)), (_vm, Cluster.Node(1))], Cluster.Starts);
    }

    [Fact]
    public void A_move_waits_in_the_queue_until_the_previous_one_has_ended()
    {
        Serve(Move(2));
        Assert.Equal((HaGuestState.Migrate, Cluster.Node(1), Cluster.Node(2)), (Shown.State, Shown.Node, Shown.Target));

        Serve(Move(3, MoveKind.Relocate));
        Assert.Single(Config.Queue);
        Cluster.Run();
        Serve();
        Assert.Equal((HaGuestState.Relocate, Cluster.Node(3)), (Shown.State, Shown.Target));
        Cluster.Run();

        Assert.Equal("pve3", Cluster.Where(100));
        Assert.Empty(Config.Queue);
    }

    [Fact]
    public void A_stop_cancels_a_move_that_still_waits()
    {
        Serve(Move(2));

        Serve(Move(3), new HaRequest.Stop("stop", _vm, TimeSpan.Zero));

        Assert.Empty(Config.Queue);
        Assert.Equal(RequestedState.Stopped, Cluster[100].Requested);
    }

    [Fact]
    public void A_move_takes_the_partners_along_and_is_dropped_against_a_rule()
    {
        Configure(102, node: 3);
        List(101);
        List(102);
        SetRules(
            Cluster.Rule("together", AffinityKind.Together, true, 100, 101),
            Cluster.Rule("apart", AffinityKind.Apart, true, 100, 102));
        Follow();

        Assert.False(Assert.Single(Serve(Move(3))).IsProblem);
        Assert.Empty(Serve(Move(2)));
        Cluster.Run();

        Assert.Equal(("pve2", "pve2"), (Cluster.Where(100), Cluster.Where(101)));
    }

    [Fact]
    public void An_unknown_request_is_a_problem_and_holds_up_no_other()
    {
        var dropped =
            Serve(new HaRequest.Unknown("teleport"), new HaRequest.Maintenance("enable", Cluster.Node(1), true));
        Cluster.Run();

        Assert.True(Assert.Single(dropped).IsProblem);
        Assert.True(Status.Nodes[0] is { State: HaNodeState.Maintenance, IsMaintenanceRequested: true });
        Assert.NotEqual("pve1", Cluster.Where(100));
    }

    [Fact]
    public void A_frozen_cluster_drops_requests_for_guests_until_it_is_armed()
    {
        Serve(new HaRequest.Disarm("disarm", FreezesGuests: true));
        Follow();
        Assert.Equal(new(FreezesGuests: true, IsComplete: false), Status.Disarming);
        Cluster.Amend = report => report with { LeaseFreeSince = Cluster.State.DisarmedSince };
        Assert.True(Status.Disarming!.IsComplete);
        Assert.Equal(HaGuestState.Freeze, Shown.State);

        Assert.True(Assert.Single(Serve(new HaRequest.Stop("stop", _vm, TimeSpan.Zero))).IsProblem);
        Serve(new HaRequest.Arm("arm"));

        Assert.Null(Status.Disarming);
        Assert.Equal(ListedState.Started, Config.Guests[_vm].State);
    }

    [Fact]
    public void A_timed_request_ends_in_the_file()
    {
        List(100, ListedState.Ignored);
        Cluster.Give(new SetRequested(_vm, RequestedState.Ignored) { Until = Cluster.Clock.AddHours(1) });
        Cluster.Clock += TimeSpan.FromHours(2);
        Cluster.Run();
        Assert.Empty(Plan().Batches);

        Serve();
        Follow();

        Assert.Equal((ListedState.Started, RequestedState.Started), (Config.Guests[_vm].State, Cluster[100].Requested));
    }

    private static HaRequest.Move Move(int node, MoveKind kind = MoveKind.Migrate) =>
        new($"move {node}", _vm, Cluster.Node(node), kind);

    private List<DroppedRequest> Serve(params HaRequest[] requests)
    {
        Config = Config with { Queue = Config.Queue.AddRange(requests) };
        var step = HaQueue.Due(Cluster.State, Config, Cluster.Clock);
        Config = Config with { Queue = Config.Queue.RemoveRange(step.Taken) };
        foreach (var (id, state) in step.States)
            List(Config.Guests[id] with { State = state });
        var proposals = new Proposals(Cluster.State, Cluster.Seen(), Cluster.Manager);
        var dropped = HaQueue.CarryOut(proposals, step.Taken);
        foreach (var command in proposals.Batches.SelectMany(batch => batch))
            Cluster.Give(command);
        return dropped;
    }
}
