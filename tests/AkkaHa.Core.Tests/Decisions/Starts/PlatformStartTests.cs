using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Starts;

/// <summary>What a platform's own operations and startup settings do to starts and stops.</summary>
public sealed class PlatformStartTests
{
    private readonly Cluster _cluster = new Cluster(3).Add(1, on: 1).Add(2, on: 1).Add(3, on: 1).Run();

    [Fact]
    public void An_operation_is_named_and_holds_up_no_guest_with_a_later_order()
    {
        Startup(1, order: 1);
        Startup(2, order: 2);
        _cluster.Kill(1);
        var report = _cluster.Seen().Reports[Cluster.Node(2)];
        var held = new GuestReport(Cluster.Vm(1), Guid.Empty, GuestState.Stopped, Token.None)
        {
            DiskWriter = "the task qmclone",
            Operation = new(OperationKind.Task, "the task qmclone"),
        };
        report = report with { Guests = report.Guests.SetItem(held.Id, held) };
        var seen = _cluster.Seen() with { Reports = _cluster.Seen().Reports.SetItem(Cluster.Node(2), report) };

        var starts = Plan.Starts(_cluster.State, seen, _cluster.Settings).Cast<PlaceStart>();

        Assert.Equal([Cluster.Vm(2), Cluster.Vm(3)], starts.Select(start => start.Id));
        Assert.Equal("waits on pve2 for the task qmclone", _cluster.Blocker(1, seen)!.Text);
    }

    [Fact]
    public void A_startup_delay_holds_up_the_guests_with_a_later_order()
    {
        Startup(2, order: 1, upSeconds: 30);
        Startup(1, order: 2);
        _cluster.Clock += TimeSpan.FromMinutes(1);

        _cluster.Kill(1);
        _cluster.Run();

        Assert.All([2, 3], vm => Assert.True(_cluster.Where(vm) is not null, _cluster.Blocker(vm)?.Text));
        Assert.Equal(TimeSpan.FromSeconds(30), _cluster.Blocker(1)!.TimeLeft);
        _cluster.Clock += TimeSpan.FromSeconds(30);
        Assert.NotNull(_cluster.Run().Where(1));
    }

    [Fact]
    public void A_host_stops_its_guests_in_reverse_order()
    {
        Startup(1, order: 1);
        Startup(2, order: 2);
        Startup(3, order: null);
        List<string> steps = [];
        _cluster.Decided = command => steps.AddRange(command switch
        {
            OrderStop stop => [$"stop {stop.Id.Number}"],
            ReleaseGuest release => [$"off {release.Id.Number}"],
            _ => [],
        });

        _cluster.Give(new SetShutdownPolicy(ShutdownPolicy.Freeze));
        _cluster.Give(new BeginLeave(Cluster.Node(1), LeaveKind.Reboot));
        _cluster.Run();

        Assert.Equal("stop 3, off 3, stop 2, off 2, stop 1, off 1", string.Join(", ", steps));
    }

    [Theory]
    [InlineData(null, 300)]
    [InlineData(20, 20)]
    public void A_stop_has_the_time_of_the_platform_unless_the_guest_has_its_own(int? own, int seconds)
    {
        Startup(1, order: null);
        var definition = _cluster[1].Definition with { StopTimeout = own is { } s ? TimeSpan.FromSeconds(s) : null };
        _cluster.Change(state => state.With(_cluster[1] with { Definition = definition }));

        _cluster.Give(new OrderStop(Cluster.Vm(1)));

        var stop = Assert.Single(Orders.Outstanding(_cluster.State, _cluster.Seen()).OfType<Order.Stop>());
        Assert.Equal(TimeSpan.FromSeconds(seconds), stop.Within);
    }

    [Fact]
    public void Only_a_power_proof_counts_as_off()
    {
        Assert.Equal(HostState.Member, StateOf(1));
        _cluster.Lose(1);
        Assert.Equal(HostState.Unproven, StateOf(1));

        var other = new Cluster(3).Run();
        other.Kill(1);
        other.Leave(2);
        Assert.Equal(
            [HostState.Off, HostState.GuestsGone, HostState.Member], other.State.Nodes.Values.Select(HostStates.Of));
    }

    private HostState StateOf(int node) => HostStates.Of(_cluster.State.Nodes[Cluster.Node(node)]);

    private void Startup(int vm, int? order, int upSeconds = 0)
    {
        var driver = new DriverDefinition(DriverDefinition.Proxmox)
        {
            Startup = new(order, TimeSpan.FromSeconds(upSeconds), TimeSpan.FromSeconds(300)),
        };
        _cluster.Change(
            state => state.With(_cluster[vm] with { Definition = _cluster[vm].Definition with { Driver = driver } }));
    }
}
