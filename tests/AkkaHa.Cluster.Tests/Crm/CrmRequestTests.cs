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
    public void The_first_answer_goes_to_who_asked_and_ends_the_errand()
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
    public void Who_asked_is_told_when_no_answer_comes()
    {
        var asker = CreateTestProbe();
        var errand = Watch(Errand(CreateTestProbe().Ref, TimeSpan.FromMilliseconds(20), asker.Ref));
        Assert.Same(Late, asker.ExpectMsg<CommandRefused>());
        ExpectTerminated(errand);
    }

    [Fact]
    public void An_answer_to_an_earlier_errand_under_the_same_name_reaches_no_later_one()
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
