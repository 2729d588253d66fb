using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Tests.Workers;
using static AkkaHa.Simulation.Tests.World.ScriptedCluster;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>One host loses the storage. One guest has its own connection, and one a file on a share.</summary>
public sealed class StorageStallTests
{
    private static readonly ResourceId Connected = ResourceId.Vm(1), OnShare = ResourceId.Vm(2);

    private ScriptedCluster Cluster => field ??= WithGuests();

    private Dictionary<ResourceId, Guest> Guests => Cluster.Hosts[1].Guests.ToDictionary();

    private StorageState Storage { set => Cluster.Hosts[1].Storage = value; }

    [SimulatedFact]
    public void A_stall_of_a_minute_is_reported_and_costs_no_guest_its_process()
    {
        var before = Guests;

        Storage = StorageState.Hanging;
        Cluster.Run(60);
        Assert.Equal(2, Cluster.Problems.Count(problem => problem.Kind == ProblemKinds.GuestWithoutStorage));
        Storage = StorageState.Healthy;
        Cluster.Run(60);

        Assert.Equal(before, Guests);
        Assert.Empty(Cluster.Problems);
    }

    [SimulatedFact]
    public void A_long_stall_moves_only_the_guest_that_can_start_elsewhere()
    {
        var waiting = Guests[OnShare];

        Storage = StorageState.Hanging;
        Cluster.Await(() => Cluster.World.RunningOn(Connected) is [var node] && node != Cluster.Hosts[1].Name, 110);
        Cluster.Run(300);
        Storage = StorageState.Healthy;
        Cluster.Run(60);

        Assert.Same(waiting, Guests[OnShare]);
    }

    [SimulatedFact]
    public void A_guest_that_has_lost_its_locks_while_it_waited_is_restarted()
    {
        var waiting = Guests[OnShare];
        Storage = StorageState.Hanging;
        Cluster.Run(100);

        Storage = StorageState.Healthy;
        waiting.HasStaleHandles = true;

        Cluster.Await(() => Cluster.Hosts.Any(host => host.Guests.GetValueOrDefault(OnShare)?.CanWrite == true), 60);
    }

    [SimulatedFact]
    public void Guests_whose_writes_fail_do_not_wait_for_the_tolerance()
    {
        _ = Guests;

        Storage = StorageState.Failing;

        Cluster.Await(() => Guests.Count == 0 && Cluster.Running.Count == 2, 40);
    }

    [SimulatedFact]
    public void A_daemon_that_is_locked_out_reports_that_and_kills_nothing()
    {
        var before = Guests;

        Cluster.Hosts[1].IsProbeRefused = true;
        Cluster.Run(300);

        Assert.Equal(before, Guests);
        Assert.Equal(ProblemKinds.StorageDown, Assert.Single(Cluster.Problems).Kind);
    }

    private static ScriptedCluster WithGuests()
    {
        var cluster = new ScriptedCluster(shape: world => world with { HasStorage = true });
        cluster.Add(1, Vm(1));
        cluster.Add(1, Vm(2));
        cluster.Run(20);
        return cluster;
    }
}
