using Akka.Actor;
using AkkaHa.Cluster.Crm;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Tests.Crm;

public sealed class CrmRequestTests() : ActorTests("""
    akka.actor.provider = remote
    akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
    """)
{
    private static readonly CommandRefused Late = new("pve1: no CRM answered");

    [Fact]
    public void The_first_reply_goes_to_the_sender_and_ends_the_request()
    {
        var (crm, asker) = (CreateTestProbe(), CreateTestProbe());
        var errand = Errand(crm.Ref, TimeSpan.FromMinutes(1), asker.Ref);
        crm.ExpectMsg("order");
        Watch(errand);
        errand.Tell(new CommandAccepted(7));
        Assert.Equal(7, asker.ExpectMsg<CommandAccepted>().Index);
        ExpectTerminated(errand);
    }

    [Fact]
    public void The_sender_is_notified_when_no_reply_arrives()
    {
        var asker = CreateTestProbe();
        var errand = Watch(Errand(CreateTestProbe().Ref, TimeSpan.FromMilliseconds(20), asker.Ref));
        Assert.Same(Late, asker.ExpectMsg<CommandRefused>());
        ExpectTerminated(errand);
    }

    [Fact]
    public void A_reply_to_an_earlier_request_with_the_same_name_does_not_reach_a_later_one()
    {
        var (crm, asker) = (CreateTestProbe(), CreateTestProbe());
        var earlier = Errand(crm.Ref, TimeSpan.FromMinutes(1), CreateTestProbe().Ref, "errand");
        crm.ExpectMsg("order");
        Watch(earlier);
        Sys.Stop(earlier);
        ExpectTerminated(earlier);
        var later = Errand(crm.Ref, TimeSpan.FromMinutes(1), asker.Ref, "errand");
        crm.ExpectMsg("order");
        Assert.Equal(earlier.Path, later.Path);
        var provider = ((ExtendedActorSystem)Sys).Provider;
        provider.ResolveActorRef(earlier.Path.ToSerializationFormatWithAddress(provider.DefaultAddress)).Tell(new CommandAccepted(7));
        later.Tell(new CommandAccepted(8));
        Assert.Equal(8, asker.ExpectMsg<CommandAccepted>().Index);
    }

    private IActorRef Errand(IActorRef crm, TimeSpan patience, IActorRef asker, string? name = null) =>
        Sys.ActorOf(Props.Create(() => new CrmRequestActor(crm, "order", patience, asker, Late, null)), name);
}
