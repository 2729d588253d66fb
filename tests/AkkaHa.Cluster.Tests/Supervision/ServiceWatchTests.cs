using System.Collections.Concurrent;
using Akka.Actor;
using Akka.TestKit;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Supervision;
using AkkaHa.Core.Node;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Tests.Supervision;

public sealed class ServiceWatchTests : ActorTests
{
    private static readonly TimeSpan _limit = ServiceSilence.LimitOf(TimeSpan.FromSeconds(2));

    private readonly ConcurrentQueue<string> _told = new();
    private readonly ManualResetEventSlim _release = new();
    private readonly TestProbe _events;
    private readonly IActorRef _lrm;
    private readonly IActorRef _guest;
    private readonly IActorRef _watch;

    public ServiceWatchTests()
        : base(ManualScheduler.Setting)
    {
        _events = CreateTestProbe();
        var (events, release) = (_events.Ref, _release);
        Sys.ActorOf(Props.Create(() => new Relay(events)), ActorNames.Events);
        // Stands in for the LRM, as a child of its supervisor.
        _lrm = Child(Sys.ActorOf(Props.Create(() => new Service(release)), ActorNames.Lrm), "manager");
        _guest = Child(_lrm, "vm-100");
        Action<string> onStuck = _told.Enqueue;
        _watch = Sys.ActorOf(Props.Create(() => new ServiceWatch(TestNode.Pve1, _limit, onStuck)));
        Settle(_lrm, _guest);
    }

    [Fact]
    public void A_hung_service_raises_an_event_and_is_reported_to_the_system_owner_once()
    {
        _lrm.Tell("hang");
        Pass(_limit * 2);

        var told = _events.ExpectMsg<RecordEvent>();
        Assert.Equal(EventKinds.ServiceStuck, told.Kind);
        Assert.Contains("pve1: the LRM (manager) is hung and has processed no message for 20 s", told.Text, StringComparison.Ordinal);
        Assert.Equal([told.Text], _told);
    }

    [Fact]
    public void A_hung_actor_of_a_single_guest_restarts_nothing()
    {
        _guest.Tell("hang");
        Pass(_limit * 2, _lrm);

        Assert.Contains("a resource actor (vm-100) is hung and has processed no message for 20 s", _events.ExpectMsg<RecordEvent>().Text, StringComparison.Ordinal);
        Assert.Empty(_told);
    }

    [Fact]
    public void A_stopped_service_is_not_hung()
    {
        Watch(_lrm);
        Sys.Stop(_lrm);
        ExpectTerminated(_lrm);

        Pass(_limit * 2);

        Assert.Empty(_told);
    }

    protected override void AfterAll()
    {
        _release.Set();
        base.AfterAll();
    }

    /// <summary>Advances time one poll at a time while these services answer.</summary>
    private void Pass(TimeSpan time, params IActorRef[] well)
    {
        for (var passed = TimeSpan.Zero; passed < time; passed += ServiceSilence.Interval)
        {
            ((ManualScheduler)Sys.Scheduler).Advance(ServiceSilence.Interval);
            Settle(well);
        }
    }

    /// <summary>Waits until the watch has polled these services and received their answers.</summary>
    private void Settle(params IActorRef[] well)
    {
        foreach (var actor in (IEnumerable<IActorRef>)[_watch, .. well, _watch])
        {
            actor.Tell(new Identify(null), TestActor);
            ExpectMsg<ActorIdentity>(identity => Assert.Equal(actor, identity.Subject));
        }
    }

    private IActorRef Child(IActorRef parent, string name)
    {
        parent.Tell(new Bear(name), TestActor);
        return ExpectMsg<IActorRef>();
    }

    private sealed record Bear(string Name);

    private sealed class Relay : ReceiveActor
    {
        public Relay(IActorRef to) => ReceiveAny(to.Forward);
    }

    private sealed class Service : ReceiveActor
    {
        public Service(ManualResetEventSlim release)
        {
            Receive<Bear>(child => Sender.Tell(Context.ActorOf(Props.Create(() => new Service(release)), child.Name)));
            ReceiveAny(_ => release.Wait());
        }
    }
}
