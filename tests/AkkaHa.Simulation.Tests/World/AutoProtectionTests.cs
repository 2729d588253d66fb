using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Tests.Workers;
using static AkkaHa.Simulation.Tests.World.ScriptedCluster;

namespace AkkaHa.Simulation.Tests.World;

public sealed class AutoProtectionTests
{
    private ScriptedCluster Cluster =>
        field ??= new(hasManualTools: true, shape: world => world with { HasStorage = true });

    [SimulatedFact]
    public void A_suitable_guest_is_added_after_the_delay_and_stays_out_once_it_was_removed()
    {
        var (host, id) = (Cluster.Hosts[1], ResourceId.Vm(1));
        host.Create(new("web", Vm(1)) { HasId = true });
        host.Create(new("installer", Vm(2)) { HasId = true, Exemption = "It boots from a CD." });
        host.Create(new("local", Vm(3)) { HasId = true, Obstacle = "Its disk is local." });
        var process = host.Guests[id];
        Cluster.Commit(new SetOptions(AutoProtectAfter: TimeSpan.FromSeconds(20)));
        Cluster.Run(30);
        Cluster.Commit(new SetOptions(AutoProtect: true));
        Cluster.Run(15);
        Assert.Empty(Cluster.State.Resources);

        Cluster.Run(15);
        Assert.Equal(ActualState.Started, Assert.Single(Cluster.State.Resources.Values).Actual);
        Assert.Same(process, host.Guests[id]);
        var problem = Assert.Single(ProblemList.Of(Cluster.Ask<StatusReply>(StatusRequest.Instance)));
        Assert.Equal("local on n2 cannot be protected. Its disk is local.", problem.Text);

        // Its tombstone goes when it stops.
        Cluster.Commit(new RemoveResource(id) { OptsOut = true });
        host.ExitGuest(process, GuestExitReason.GuestShutdown, "it shut down");
        Cluster.Await(() => Cluster.State.Resources.IsEmpty, 20);
        host.Continue(host.Spawn(process.Definition, Token.None));
        Cluster.Run(40);
        Assert.Empty(Cluster.State.Resources);
        Assert.Equal([SkipKind.Exempt, SkipKind.Exempt, SkipKind.Unsuitable], Skipped().Select(guest => guest.Kind));
    }

    [SimulatedFact]
    public void A_guest_that_admission_control_refuses_is_listed()
    {
        Cluster.Add(0, Vm(1));
        Cluster.Add(1, Vm(2));
        Cluster.Hosts[2].Create(new("large", Vm(3, gib: 4)) { HasId = true });

        Cluster.Commit(new SetOptions(AdmissionControl: true, AutoProtect: true, TimeSpan.Zero));
        Cluster.Run(10);

        Assert.Contains("vm:3 would have no failover target", Assert.Single(Skipped()).Reason, StringComparison.Ordinal);
    }

    private ImmutableList<SkippedGuest> Skipped() => Cluster.Ask<OptionsReply>(new OptionsQuery()).Skipped;
}
