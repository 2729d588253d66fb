using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Events;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Tests.Supervision;

public sealed class AlertTests : ActorTests
{
    private static readonly NodeName _pve1 = new("pve1");

    [Fact]
    public void Only_events_that_need_an_operator_are_sent_as_alerts_and_in_order()
    {
        var alert = new RecordingAlert(TestActor);
        var events = Sys.ActorOf(Props.Create(() => new EventLog(_pve1, null, alert)));
        events.Tell(new RecordEvent(EventKinds.NodeUp, "pve2", "pve2 is a member"));
        events.Tell(new RecordEvent(EventKinds.SplitBrain, "vm:100", "two nodes ran it"));
        events.Tell(new RecordEvent(EventKinds.SplitBrain, "vm:101", "two nodes ran it"));

        Assert.Equal("split-brain/vm:100", ExpectMsg<OwedAlert>().Key);
        Assert.Equal("split-brain/vm:101", ExpectMsg<OwedAlert>().Key);
    }

    private sealed class RecordingAlert(IActorRef told) : IAlertQueue
    {
        public ImmutableList<OwedAlert> Undelivered => [];

        public IEnumerable<string> ChannelsOf(string kind) => kind == EventKinds.SplitBrain ? ["mail"] : [];

        public void Add(OwedAlert alert) => told.Tell(alert);

        public void Withdraw(OwedAlert alert) => throw new NotSupportedException();
    }
}
