using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>The guest runs on the last host. Placement prefers the first one.</summary>
public sealed class OldShareTests
{
    private static readonly ResourceDefinition Guest = ScriptedCluster.Vm(100);

    private ScriptedCluster Cluster => field ??= Start();

    private List<Machine> Hosts => Cluster.Hosts;

    private int HostOfGuest => Hosts.FindIndex(host => host.Guests.Values.Any(guest => guest.CanWrite));

    [SimulatedFact]
    public void A_host_on_a_copy_is_named_within_a_minute_and_is_no_target()
    {
        Hosts[0].Mounted = Copy();
        Cluster.Run(55);

        var problem = Assert.Single(Cluster.Problems);
        Assert.Equal((ProblemKinds.StorageDiffers, Hosts[0].Name), (problem.Kind, problem.Node));
        Assert.Contains("old copy", Cluster.Refusal(new MoveResource(Guest.Id, Hosts[0].Name, MoveKind.Migrate, "")));
        Hosts[2].CutMains();
        AwaitGuestOn(1);
    }

    [SimulatedFact]
    public void A_host_on_a_copy_is_not_listed_as_a_target_when_a_guest_is_added()
    {
        Hosts[0].Mounted = Copy();
        Cluster.Run(25);
        var found = ScriptedCluster.Vm(101) with { Driver = new("qemu") { Source = Hosts[2].Name } };

        var checks = Cluster.Ask<ReadinessReport>(new ReadinessRequest([found]));

        Assert.Equal(Hosts[0].Name, Assert.Single(checks.Nodes, node => !node.CannotRun.IsEmpty).Node);
    }

    [SimulatedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void Survivors_that_agree_on_a_copy_wait_until_one_has_the_dead_owners_writes(bool wasSiteOff)
    {
        Hosts[0].Mounted = Hosts[1].Mounted = Copy();
        Cluster.Run(25);

        Hosts[2].CutMains();
        if (wasSiteOff)
            RebootSite(0, 1);

        AssertWaits();
        Hosts[1].Mounted = Cluster.World.Share;
        AwaitGuestOn(1);
    }

    [SimulatedFact]
    public void An_owner_that_boots_with_an_old_copy_does_not_get_its_guest_back()
    {
        var old = Copy();
        Cluster.Run(20);

        Hosts[2].Mounted = old;
        RebootSite(0, 1, 2);

        Cluster.Await(() => HostOfGuest is 0 or 1, 120);
    }

    [SimulatedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void One_host_that_is_seconds_behind_is_not_taken_for_a_lost_write_cache(bool doOthersRead)
    {
        var young = Copy();
        Cluster.Run(25);

        Hosts[2].Mounted = young;
        RebootSite(0, 1, 2);
        Hosts[0].Storage = StorageState.Hanging;
        Hosts[1].Storage = doOthersRead ? StorageState.Healthy : StorageState.Hanging;
        Cluster.Run(60);

        Assert.Equal(doOthersRead ? 1 : -1, HostOfGuest);
        Hosts[1].Storage = StorageState.Healthy;
        AwaitGuestOn(1);
    }

    [SimulatedFact]
    public void A_site_that_boots_with_an_old_copy_waits_until_an_operator_accepts_it()
    {
        var old = Copy();
        Cluster.Run(100);

        Hosts.ForEach(host => host.Mounted = old);
        RebootSite(0, 1, 2);

        AssertWaits();
        Assert.Contains("--state ignored", Cluster.Problems.Find(each => each.Kind == ProblemKinds.GuestDown)!.Text);
        Cluster.World.Oracles.Data.Accept(Guest, old);
        Cluster.Commit(new SetRequested(Guest.Id, RequestedState.Ignored));
        Cluster.Commit(new SetRequested(Guest.Id, RequestedState.Started));
        AwaitGuestOn(2);
    }

    [SimulatedTheory]
    [InlineData(0, true)]
    [InlineData(2, false)]
    public void Of_two_equal_copies_one_is_used_only_if_the_owner_and_most_hosts_have_it(int odd, bool starts)
    {
        Hosts.ForEach(host => host.CutMains());
        Hosts[odd].Mounted = Copy();

        RebootSite(0, 1, 2);
        Cluster.Run(120);

        Assert.Equal(starts ? 2 : -1, HostOfGuest);
        Assert.Equal(Hosts[odd].Name, Cluster.Problems.Single(each => each.Kind == ProblemKinds.StorageDiffers).Node);
    }

    [SimulatedFact]
    public void A_server_that_has_lost_its_write_cache_in_a_power_cut_keeps_no_guest_down()
    {
        Cluster.Run(10);
        var flushed = Copy();
        Cluster.Run(45);

        Hosts.ForEach(host => host.Mounted = flushed);
        RebootSite(0, 1);
        Cluster.World.Oracles.Data.Accept(Guest, flushed);

        Cluster.Await(() => HostOfGuest >= 0, 400);
    }

    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_share_that_is_replaced_under_stopped_guests_raises_no_alarm(bool areMarksCopied)
    {
        Cluster.Commit(new SetRequested(Guest.Id, RequestedState.Stopped));
        Cluster.Await(() => HostOfGuest < 0, 60);
        var next = Copy();
        if (!areMarksCopied)
            next.Marks.Clear();
        Cluster.Run(100);

        foreach (var host in Hosts)
        {
            host.Mounted = next;
            Cluster.Run(3);
        }

        Cluster.Commit(new SetRequested(Guest.Id, RequestedState.Started));
        Cluster.Run(40);
        Assert.Empty(Cluster.Problems);
        Assert.Empty(Cluster.Alerts);
        var home = HostOfGuest;
        Hosts[home].CutMains();
        Cluster.Await(() => HostOfGuest >= 0, 15);
    }

    [SimulatedFact]
    public void Marks_add_nothing_to_the_log_of_an_idle_cluster()
    {
        var entries = Cluster.Log.Count;

        Cluster.Run(60);

        Assert.Equal(entries, Cluster.Log.Count);
        Assert.Equal(Hosts[2].Name, Cluster.State.Resources[Guest.Id].Data.Series["shared"].Node);
    }

    internal static ScriptedCluster Start()
    {
        var cluster = new ScriptedCluster(shape: world => world with { HasStorage = true });
        cluster.Add(2, Guest);
        cluster.Run(10);
        return cluster;
    }

    private StorageContent Copy() => Cluster.World.Oracles.Data.Copy(Cluster.World.Share);

    private void RebootSite(params int[] returning)
    {
        Hosts.ForEach(host => host.CutMains());
        Cluster.Run(5);
        foreach (var host in returning.Select(index => Hosts[index]))
        {
            host.RestoreMains();
            host.PowerOn();
        }
    }

    private void AssertWaits()
    {
        Cluster.Await(() => Cluster.State.Resources[Guest.Id].Actual == ActualState.Recovery, 400);
        Cluster.Run(40);
        Assert.Equal(-1, HostOfGuest);
        Assert.Contains("old copy", Cluster.Problems.Single(each => each.Kind == ProblemKinds.GuestDown).Text);
    }

    private void AwaitGuestOn(int host) => Cluster.Await(() => HostOfGuest == host, 30);
}
