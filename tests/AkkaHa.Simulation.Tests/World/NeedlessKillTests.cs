using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;
using static AkkaHa.Simulation.Tests.World.ScriptedCluster;

namespace AkkaHa.Simulation.Tests.World;

public sealed class NeedlessKillTests
{
    private static readonly ResourceId Id = ResourceId.Vm(1);

    private ScriptedCluster Cluster => field ??= WithGuest();

    private Machine Home => Cluster.Hosts[1];

    [SimulatedTheory]
    [InlineData("cluster shutdown")]
    [InlineData("stop")]
    [InlineData("stop, then ignore")]
    [InlineData("host shutdown")]
    [InlineData("evacuation")]
    public void A_guest_that_ignores_the_power_button_survives_a_withdrawn_order(string order)
    {
        // It cannot migrate live, so an evacuation restarts it.
        var id = order == "evacuation" ? new ResourceId(ResourceKind.Ct, 2) : Id;
        if (id != Id)
            Cluster.Add(1, Simulation.Runs.OperatorClient.Definition(id, 512));
        var process = Home.Guests[id];
        Home.StopsHang = true;
        var (give, withdraw) = Commands(order);

        Cluster.Ask<CommandAccepted>(new Submit(give) { AllowsDowntime = true });
        Cluster.Run(10);
        Cluster.Commit(withdraw);
        Cluster.Run(120);

        Assert.Same(process, Home.Guests.GetValueOrDefault(id));
        Assert.Equal(ActualState.Started, Cluster.State.Resources[id].Actual);
        Assert.All(Cluster.Alerts, kind => Assert.Equal(EventKinds.ClusterShutdown, kind));
    }

    [SimulatedTheory]
    [InlineData("cluster shutdown")]
    [InlineData("stop")]
    public void A_guest_that_obeys_a_withdrawn_stop_is_started_again_and_has_not_crashed(string order)
    {
        var process = Home.Guests[Id];
        var (give, withdraw) = Commands(order);

        Cluster.Commit(give);
        Cluster.Run(0.2);
        Cluster.Commit(withdraw);
        Cluster.Run(20);

        Assert.NotSame(process, Home.Guests[Id]);
        Assert.Equal(ReleaseCause.Stopped, Assert.Single(Cluster.Log.OfType<ReleaseGuest>()).Cause);
    }

    [SimulatedFact]
    public void After_an_outage_of_the_NAS_no_guest_is_killed_for_a_client_that_returns_late()
    {
        var process = Home.Guests[Id];
        Cluster.Hosts.ForEach(host => host.Storage = StorageState.Hanging);
        Cluster.Run(45);
        Assert.Contains(Cluster.Problems, problem => problem.Kind.Severity == Severity.Critical);

        Cluster.Hosts[0].Storage = Cluster.Hosts[2].Storage = StorageState.Healthy;
        Cluster.Run(150);
        Home.Storage = StorageState.Healthy;
        Cluster.Run(60);

        Assert.Same(process, Home.Guests.GetValueOrDefault(Id));
        Assert.Empty(Cluster.Problems);
    }

    [SimulatedFact]
    public void A_client_that_never_returns_loses_its_guest_after_the_grace()
    {
        Cluster.Hosts.ForEach(host => host.Storage = StorageState.Failing);
        Cluster.Run(45);

        Cluster.Hosts[0].Storage = StorageState.Healthy;

        Cluster.Await(() => Cluster.Hosts[0].Guests.ContainsKey(Id), 200);
    }

    [SimulatedTheory]
    [InlineData(StorageFailurePolicy.Relocate, ActualState.Started, true)]
    [InlineData(StorageFailurePolicy.Stop, ActualState.Error, false)]
    [InlineData(StorageFailurePolicy.Nothing, ActualState.Started, false)]
    internal void A_guest_with_stale_handles_is_reported_and_follows_its_policy(
        StorageFailurePolicy policy, ActualState state, bool writes)
    {
        Cluster.Commit(new SetResource(Vm(1) with { OnStorageFailure = policy }));

        Home.Guests[Id].HasStaleHandles = true;
        Cluster.Run(60);

        Assert.Equal((state, writes), (Cluster.State.Resources[Id].Actual, Cluster.Running is [1]));
        Assert.Equal(!writes, Cluster.Problems.Exists(problem => problem.Kind.Severity == Severity.Critical));
    }

    private static ScriptedCluster WithGuest()
    {
        var cluster = new ScriptedCluster(shape: world => world with { HasStorage = true });
        cluster.Add(1, Vm(1));
        cluster.Run(20);
        cluster.Log.Clear();
        return cluster;
    }

    private (LogCommand Give, LogCommand Withdraw) Commands(string order) => order switch
    {
        "cluster shutdown" => (new BeginShutdown(TimeSpan.FromMinutes(1), false), new EndShutdown(IsCancelled: true)),
        "host shutdown" => (new BeginLeave(Home.Name, LeaveKind.Reboot), new CancelLeave(Home.Name)),
        "evacuation" => (new SetMaintenance(Home.Name, Enable: true), new SetMaintenance(Home.Name, Enable: false)),
        _ => (new SetRequested(Id, RequestedState.Stopped),
            new SetRequested(Id, order == "stop" ? RequestedState.Started : RequestedState.Ignored)),
    };
}
