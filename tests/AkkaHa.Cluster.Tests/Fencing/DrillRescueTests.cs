using System.Collections.Concurrent;
using Akka.Actor;
using Akka.TestKit;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Cluster.Tests.Fencing;

/// <summary>A drill has powered pve2 off. Then quorum was lost, and pve1 is in no cluster.</summary>
public sealed class DrillRescueTests : ActorTests
{
    private readonly ConcurrentQueue<string> _calls = new();
    private readonly TestProbe _watcher;

    public DrillRescueTests()
        : base(ManualScheduler.Setting) => _watcher = CreateTestProbe();

    private ManualScheduler Time => (ManualScheduler)Sys.Scheduler;

    [Fact]
    public void The_node_is_powered_on_again_after_the_fault_duration()
    {
        var drill = Drill();
        var rescue = Start(drill);

        Await(() => Ended(rescue));

        Assert.Equal(["bmc2 on"], _calls);
        Assert.True(Time.Now - drill.BegunAt >= drill.Lasts, $"{Time.Now - drill.BegunAt}");
    }

    [Theory]
    [InlineData(DrillPhase.Preparing)]
    [InlineData(DrillPhase.Returning)]
    [InlineData(DrillPhase.Ended)]
    internal void A_drill_before_its_fault_or_after_its_end_leaves_the_node_alone(DrillPhase phase) =>
        AssertLeftAlone(Drill() with { Phase = phase });

    [Fact]
    public void A_node_that_has_been_off_for_over_an_hour_stays_off() =>
        AssertLeftAlone(Drill() with { StruckAt = Time.Now - TimeSpan.FromHours(2) });

    [Fact]
    public void A_voter_excluded_from_a_new_generation_stays_off() => AssertLeftAlone(Drill(), leftOut: TestNode.Pve2);

    private void AssertLeftAlone(Drill drill, params NodeName[] leftOut)
    {
        var rescue = Start(drill, leftOut);
        Await(() => Ended(rescue));
        Assert.Empty(_calls);
    }

    private Drill Drill() => new(7, DrillKind.PowerOff, TestNode.Pve2, Time.Now) { Phase = DrillPhase.Struck, StruckAt = Time.Now, Rto = TimeSpan.FromSeconds(60) };

    private IActorRef Start(Drill drill, params NodeName[] leftOut)
    {
        var state = ClusterState.Empty with { Drills = [drill], LeftOut = [.. leftOut] };
        Sys.ActorOf(Props.Create(() => new Replica(state)), ActorNames.Replica);
        var node = TestNode.Context(null, [[new FakeFenceDevice("bmc2", _calls)]]);
        var rescue = Sys.ActorOf(Props.Create(() => new DrillRescueActor(new LocalNode(node), new FenceDevices(node))));
        _watcher.Watch(rescue);
        return rescue;
    }

    private bool Ended(IActorRef rescue)
    {
        Time.Advance(TimeSpan.FromSeconds(5));
        return _watcher.HasMessages && _watcher.ExpectMsg<Terminated>().ActorRef.Equals(rescue);
    }

    private sealed class Replica : ReceiveActor
    {
        public Replica(ClusterState state) => Receive<ReplicaStatusRequest>(_ => Sender.Tell(new ReplicaStatus(default, null, null, state)));
    }
}
