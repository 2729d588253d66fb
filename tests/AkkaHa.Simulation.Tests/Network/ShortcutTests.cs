using Akka.Actor;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Simulation.Tests.Membership;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.Network;

/// <summary>Messages between nodes. Most are passed as objects, and some are serialized through Akka.Remote.</summary>
public sealed class ShortcutTests : IDisposable
{
    private static readonly Boot _boot = new(SimulatedNodes.Name(1), new BootId("boot-n1"));

    private readonly SimulatedNodes _nodes = new(2);

    [SimulatedFact]
    public void Messages_and_their_answers_arrive_in_order_whichever_way_they_take()
    {
        var (sent, heard, answers) = (new List<LeaseRequest>(), new List<LeaseRequest>(), new List<LeaseRequest>());
        _nodes.StartAll();
        _nodes.Await(() => _nodes.AreCluster(1, 2), "both are one cluster");
        var ear = _nodes.System(SimulatedNodes.Name(2)).ActorOf(Props.Create(() => new Ear(heard)));
        var there = ((ExtendedActorSystem)_nodes.System(SimulatedNodes.Name(1))).Provider.ResolveActorRef(ear.Path.ToSerializationFormatWithAddress(_nodes[2].SelfAddress));
        var mouth = _nodes.System(SimulatedNodes.Name(1)).ActorOf(Props.Create(() => new Mouth(there, sent, answers)));

        for (var round = 0; round < 600; round++)
        {
            var frozen = (round % 50) switch { 20 => 1, 40 => 2, _ => 0 };
            mouth.Tell(1 + (round % 4));
            if (frozen > 0)
                _nodes.Freeze(frozen);
            _nodes.Loop.RunFor(TimeSpan.FromMilliseconds(0.1 * (round % 7)));
            mouth.Tell(2);
            if (frozen > 0)
                _nodes.Thaw(frozen);
        }

        _nodes.Pass(1);
        Assert.Equal(sent, heard);
        Assert.Equal(sent, answers);
        Assert.Contains(sent.Zip(heard), pair => ReferenceEquals(pair.Item1, pair.Item2));
        Assert.Contains(sent.Zip(heard), pair => !ReferenceEquals(pair.Item1, pair.Item2));
    }

    public void Dispose() => _nodes.Dispose();

    private sealed class Ear : ReceiveActor
    {
        public Ear(List<LeaseRequest> heard) => Receive<LeaseRequest>(request =>
        {
            heard.Add(request);
            Sender.Tell(request);
        });
    }

    private sealed class Mouth : ReceiveActor
    {
        public Mouth(IActorRef ear, List<LeaseRequest> sent, List<LeaseRequest> answers)
        {
            Receive<int>(count =>
            {
                for (; count > 0; count--)
                {
                    var request = new LeaseRequest(_boot, sent.Count);
                    sent.Add(request);
                    ear.Tell(request);
                }
            });
            Receive<LeaseRequest>(answers.Add);
        }
    }
}
