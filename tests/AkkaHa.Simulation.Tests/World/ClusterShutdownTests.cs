using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Tests.Workers;
using static AkkaHa.Simulation.Tests.World.ScriptedCluster;

namespace AkkaHa.Simulation.Tests.World;

public sealed class ClusterShutdownTests
{
    private static readonly BeginShutdown PowerOff = new(TimeSpan.FromMinutes(1), PowersOff: true);

    private ScriptedCluster Cluster => field ??= WithGuests();

    [SimulatedTheory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Guests_stop_in_reverse_order_and_return_in_order_although_a_host_and_its_BMC_stay_dead(int dead)
    {
        Cluster.Commit(PowerOff);
        AwaitAllOff(25);
        Assert.Equal([4, 3, 2, 1], Cluster.Log.OfType<ReleaseGuest>().Select(stop => stop.Id.Number));
        Assert.Equal([EventKinds.ClusterShutdown], Cluster.Alerts);

        Cluster.Hosts[dead].Bmc.HasOwnPower = false;
        Cluster.Hosts[dead].Unplug();
        Cluster.Run(3600);
        Cluster.Hosts.ForEach(host => host.PowerOn());

        AwaitAllGuests(100);
        Assert.Equal([1, 2, 3, 4], Cluster.Log.OfType<PlaceStart>().Select(start => start.Id.Number));
    }

    [SimulatedFact]
    public void Hosts_that_go_down_and_return_20_s_apart_keep_their_guests_and_raise_no_false_alert()
    {
        var homes = Cluster.State.Resources.Values.Select(guest => guest.LastNode).ToList();
        Cluster.Commit(PowerOff with { PowersOff = false });
        foreach (var host in Cluster.Hosts.Concat(Cluster.Hosts))
        {
            Cluster.Run(20);
            if (host.IsOn)
                host.Shutdown(isReboot: false);
            else
                host.PowerOn();
        }

        AwaitAllGuests(30);
        Assert.Equal(homes, Cluster.State.Resources.Values.Select(guest => guest.LastNode));
        Assert.Equal([EventKinds.ClusterShutdown, EventKinds.ClusterShutdown], Cluster.Alerts);
    }

    [SimulatedFact]
    public void A_host_keeps_the_order_and_the_deadline_without_quorum_and_across_a_daemon_crash()
    {
        Cluster.Commit(PowerOff);
        Cluster.Hosts[0].CutMains();
        Cluster.Hosts[1].CutMains();
        Cluster.Run(1);
        Cluster.Hosts[2].CrashDaemon(TimeSpan.FromSeconds(1));

        Cluster.Await(() => Cluster.Running is [1], 10);
        Cluster.Run(20);
        Assert.Equal([1], Cluster.Running);
        Cluster.Await(() => Cluster.Running is [], 25);
        Assert.True(Cluster.Hosts[2].IsOn);
        AwaitAllOff(22);

        Cluster.Hosts.ForEach(host => host.PlugIn());
        AwaitAllGuests(40);
        Assert.All(Cluster.Alerts, kind => Assert.Equal(EventKinds.ClusterShutdown, kind));
    }

    [SimulatedFact]
    public void A_host_that_crashes_on_the_way_goes_down_too_and_hung_guests_do_not_delay_the_end()
    {
        Cluster.Hosts[2].StopsHang = true;
        Cluster.Commit(PowerOff);
        Cluster.Hosts[1].Reset("a kernel panic");

        AwaitAllOff(60);

        Assert.DoesNotContain(Cluster.Log, command => command is EndShutdown);
    }

    [SimulatedFact]
    public void A_repeated_request_keeps_the_deadline_and_a_cancellation_spares_the_rest()
    {
        var database = Cluster.Hosts[2].Guests[ResourceId.Vm(1)];
        var preview = Cluster.Ask<ShutdownStatus>(new ShutdownQuery(PowerOff)).Plan!;
        Assert.Equal([0, 12, 24, 36], preview.Stages.Select(stage => Math.Round(stage.StartsBy.TotalSeconds)));
        Cluster.Refusal(PowerOff with { Within = TimeSpan.Zero });
        Assert.Null(Cluster.State.Shutdown);

        Cluster.Commit(PowerOff);
        Cluster.Commit(new BeginShutdown(TimeSpan.FromHours(1), PowersOff: false));
        Assert.True(Cluster.State.Shutdown is { Within.TotalSeconds: 60, PowersOff: true });
        Cluster.Refusal(new MoveResource(database.Id, Cluster.Hosts[0].Name, MoveKind.Migrate, ""));
        Cluster.Await(() => Cluster.Running.Count == 3, 10);
        Cluster.Commit(new EndShutdown(IsCancelled: true));
        Cluster.Run(70);

        Assert.Equal([1, 2, 3, 4], Cluster.Running);
        Assert.Same(database, Cluster.Hosts[2].Guests[database.Id]);
    }

    private static ScriptedCluster WithGuests()
    {
        var cluster = new ScriptedCluster();
        cluster.Add(2, Vm(1) with { BootOrder = 1, OnShutdown = GuestShutdownPolicy.Stop });
        cluster.Add(1, Vm(2) with { BootOrder = 2 });
        cluster.Add(0, Vm(3) with { After = [ResourceId.Vm(2)] });
        cluster.Add(2, Vm(4) with { After = [ResourceId.Vm(3)] });
        cluster.Log.Clear();
        return cluster;
    }

    private void AwaitAllOff(double seconds) => Cluster.Await(() => !Cluster.Hosts.Exists(host => host.IsOn), seconds);

    private void AwaitAllGuests(double seconds) => Cluster.Await(() => Cluster.Running.Count == 4, seconds);
}
