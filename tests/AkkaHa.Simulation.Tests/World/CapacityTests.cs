using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Tests.Workers;
using static AkkaHa.Simulation.Tests.World.ScriptedCluster;

namespace AkkaHa.Simulation.Tests.World;

public sealed class CapacityTests
{
    private ScriptedCluster Cluster => field ??= new();

    [SimulatedFact]
    public void The_higher_priority_gets_the_room_whatever_its_boot_order_and_stops_no_other_guest()
    {
        Cluster.Add(0, Vm(1, gib: 4) with { Priority = -5 });
        Cluster.Add(1, Vm(2, gib: 2) with { Priority = -5 });
        Cluster.Add(2, Vm(3) with { BootOrder = 1 });
        Cluster.Add(2, Vm(4) with { BootOrder = 2, Priority = 1 });
        Cluster.Add(2, Vm(5) with { BootOrder = 3, Priority = 9 });
        Cluster.Log.Clear();

        Cluster.Hosts[2].CutMains();
        Cluster.Run(20);

        Assert.Equal([1, 2, 4, 5], Cluster.Running);
        Assert.Equal([4, 5], Cluster.Log.OfType<PlaceStart>().Select(start => start.Id.Number));
    }

    [SimulatedFact]
    public void The_least_important_expendable_guests_yield_as_forecast_and_return()
    {
        Cluster.Add(0, Vm(1, gib: 4) with { IsExpendable = true, Priority = 5 });
        Cluster.Add(1, Vm(2));
        foreach (var number in new[] { 3, 4, 5 })
            Cluster.Add(1, Vm(number) with { IsExpendable = true, Priority = -number });
        Cluster.Add(2, Vm(6, gib: 2));
        var plan = Cluster.Ask<PlanReply>(new PlanRequest([Cluster.Hosts[2].Name]));
        var forecast = Cluster.Ask<ProtectionReply>(new ProtectionQuery()).Guests.Single(guest => guest.Id.Number == 6);
        Assert.Equal(Cluster.Hosts[1].Name, Assert.Single(plan.Resources).Verdict.Target);
        Assert.Equal([4, 5], plan.Displaced.Select(id => id.Number));
        Assert.Equal(plan.Displaced, forecast.Displaced);

        Cluster.Hosts[2].CutMains();
        Cluster.Await(() => Cluster.Hosts[1].Guests.ContainsKey(forecast.Id), 20);
        Assert.Equal(3, Cluster.Hosts[1].Guests.Count);
        Cluster.Run(10);
        Assert.Equal([1, 2, 3, 6], Cluster.Running);

        Cluster.Hosts[2].PlugIn();
        Cluster.Await(() => Cluster.Running.Count == 6, 40);
        Assert.Equal(2, Cluster.Alerts.Count(kind => kind == EventKinds.GuestDisplaced));
    }

    [SimulatedFact]
    public void Nothing_yields_to_a_new_guest_or_in_vain()
    {
        Cluster.Add(0, Vm(1, gib: 4));
        Cluster.Add(1, Vm(2, gib: 2));
        Cluster.Add(1, Vm(3, gib: 2) with { IsExpendable = true });
        Cluster.Add(2, Vm(4, gib: 4));

        Cluster.Commit(new AddResource(Vm(5), RequestedState.Started));
        Cluster.Hosts[2].CutMains();
        Cluster.Run(30);

        Assert.Equal([1, 2, 3], Cluster.Running);
    }

    [SimulatedFact]
    public void Admission_control_refuses_each_kind_of_change_but_no_recovery()
    {
        Cluster.Commit(new SetOptions(AdmissionControl: true));
        Cluster.Add(0, Vm(1, gib: 4));
        Cluster.Add(1, Vm(2));
        Cluster.Add(1, Vm(3));
        Cluster.Commit(new AddResource(Vm(4), RequestedState.Stopped));
        var start = new SetRequested(ResourceId.Vm(4), RequestedState.Started);
        LogCommand[] exposing =
        [
            start, new AddResource(Vm(5), RequestedState.Started), new SetResource(Vm(2, gib: 4)),
            new MoveResource(ResourceId.Vm(2), Cluster.Hosts[2].Name, MoveKind.Migrate, ""),
            new MoveResource(ResourceId.Vm(2), Cluster.Hosts[2].Name, MoveKind.Relocate, ""),
        ];

        Assert.All(exposing, command => Assert.Matches("no failover target.*MiB.*--force", Cluster.Refusal(command)));

        Cluster.Add(2, Vm(6) with { IsExpendable = true });
        Cluster.Hosts[0].CutMains();
        Cluster.Await(() => Cluster.Running is [1, 2, 3, 6], 30);
        Cluster.Commit(new SetRequested(ResourceId.Vm(1), RequestedState.Started));
        Cluster.Refusal(start);
        Cluster.Ask<CommandAccepted>(new Submit(start) { SkipsAdmission = true });
    }
}
