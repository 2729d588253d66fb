using Akka.Actor;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Model;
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

        Assert.Equal("vm:100", ExpectMsg<StoredEvent>().Subject);
        ExpectNoMsg(TimeSpan.FromMilliseconds(100));
        alert.Answer("the pager is off");
        Assert.Equal("vm:101", ExpectMsg<StoredEvent>().Subject);
        alert.Answer(null);
    }

    private sealed class RecordingAlert(IActorRef told) : IAlert
    {
        private TaskCompletionSource<string?> _answer = new();

        public bool Tells(string kind) => kind == EventKinds.SplitBrain;

        public Task<string?> RaiseAsync(NodeName node, StoredEvent happened)
        {
            _answer = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
            told.Tell(happened);
            return _answer.Task;
        }

        public void Answer(string? problem) => _answer.SetResult(problem);
    }
}
