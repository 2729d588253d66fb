using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Resources;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;
using static AkkaHa.Simulation.Tests.World.ScriptedCluster;

namespace AkkaHa.Simulation.Tests.World;

public sealed class SuspectTests
{
    private static readonly ResourceId Killer = ResourceId.Vm(1);

    private ScriptedCluster Cluster => field ??= new();

    private ResourceRecord Record => Cluster.State.Resources[Killer];

    private Machine Carrier => Cluster.World.Machine(Record.Owner!.Value.Node);

    [SimulatedFact]
    public void A_guest_that_kills_its_hosts_is_held_back_after_three_until_it_is_cleared()
    {
        for (var host = 0; host < 3; host++)
            Cluster.Add(host, Vm(host + 1));

        KillCarrier();
        Assert.DoesNotContain(Cluster.Problems, problem => problem.Subject == "vm:1");
        KillCarrier();
        Assert.Contains(Cluster.Problems, p => p.Subject == "vm:1" && p.Kind == ProblemKinds.NoFailover);
        Assert.Equal(Reasons.Blocked, Verdict().Objection?.Reason);
        KillCarrier();

        Cluster.Run(1.5 * Suspicion.Window.TotalSeconds);
        Assert.Equal([2, 3], Cluster.Running);
        Assert.Contains("akkaha clear vm:1", Assert.Single(Cluster.Problems).Text, StringComparison.Ordinal);

        Cluster.Commit(new ClearError(Killer));
        Cluster.Await(() => Record.Actual == ActualState.Started, 30);
        KillCarrier();
        Assert.Equal([1, 2, 3], Cluster.Running);
    }

    [SimulatedFact]
    public void Suspects_are_spread_even_against_their_group()
    {
        var priorities = Cluster.Hosts.Index().ToImmutableSortedDictionary(host => host.Item.Name, host => host.Index);
        var group = new ResourceGroup(new("ordered"), priorities);
        Cluster.Commit(new PutGroup(group));
        foreach (var number in new[] { 1, 2 })
            Cluster.Add(0, Vm(number) with { Group = group.Name, Failback = false });

        KillCarrier();
        Assert.Equal(Cluster.World.RunningOn(Killer), Cluster.World.RunningOn(ResourceId.Vm(2)));
        KillCarrier();

        Assert.NotEqual(Cluster.World.RunningOn(Killer), Cluster.World.RunningOn(ResourceId.Vm(2)));
        KillCarrier();
        Assert.Equal([2], Cluster.Running);
    }

    [SimulatedFact]
    public void A_host_that_outlives_the_recovery_clears_the_guest()
    {
        Cluster.Add(0, Vm(1));
        KillCarrier();
        KillCarrier();

        Cluster.Run(Suspicion.Window.TotalSeconds);
        Assert.Empty(Cluster.Problems);
        KillCarrier();

        Assert.Equal([1], Cluster.Running);
    }

    [SimulatedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_power_cut_of_the_site_makes_no_suspects(bool isCarrierLate)
    {
        Cluster.Add(0, Vm(1));
        KillCarrier();
        KillCarrier();
        var (carrier, token) = (Carrier, Record.Token);

        Cluster.Hosts.ForEach(host => host.CutMains());
        Cluster.Run(10);
        Cluster.Hosts.FindAll(host => !isCarrierLate || host != carrier).ForEach(host => host.RestoreMains());

        Cluster.Await(() => Record.Token != token && Record.Actual == ActualState.Started, 240);
        Assert.Null(Record.Suspicion);
    }

    [SimulatedFact]
    public void A_drill_makes_no_suspects()
    {
        Cluster.Add(0, Vm(1));
        KillCarrier();

        Cluster.Commit(new BeginDrill(DrillKind.PowerOff, Carrier.Name) { IsForced = true, RisksAll = true });
        Cluster.Await(() => Cluster.State.Drills is [{ IsOpen: false }], 240);

        Assert.NotNull(Cluster.State.Drills[0].StruckAt);
        Assert.Null(Record.Suspicion);
    }

    private GuestVerdict Verdict() =>
        Cluster.Ask<ProtectionReply>(new ProtectionQuery()).Guests.Single(guest => guest.Id == Killer);

    private void KillCarrier()
    {
        var host = Carrier;
        host.CutMains();
        Cluster.Await(() =>
            Record is { Actual: ActualState.Started or ActualState.Error } && Record.Owner?.Node != host.Name, 90);
        host.RestoreMains();
        if (!host.IsOn)
            host.PowerOn();
        Cluster.Await(() => Cluster.State.Nodes[host.Name].IsOnline, 90);
        Cluster.Run(25);
    }
}
