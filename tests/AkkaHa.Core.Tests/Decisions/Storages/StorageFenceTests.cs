using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Decisions.Protection;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Storages;

public sealed class StorageFenceTests
{
    private static readonly DiskDefinition _image = new("ceph", "rbd:vms/a");

    private static readonly ManagerSettings _settings =
        ManagerSettings.Default with { Fenceable = [], FencingStorages = ["ceph"] };

    [Theory]
    [InlineData("ceph", "rbd:vms/b", "", true)]
    [InlineData("nfs", "/b.iso", "readonly=on", true)]
    [InlineData("nfs", "/b.raw", "", false)]
    [InlineData("ceph", "/dev/rbd/vms/b", "", false)]
    [InlineData("other", "rbd:other/b", "", false)]
    public void Every_writable_disk_must_be_behind_the_fence(string storage, string path, string options, bool fences)
    {
        var cluster = Running(guest => guest with { Disks = [_image, new(storage, path) { Options = options }] });

        cluster.Lose(1);

        Assert.Equal(fences, LostNodes.Decide(cluster.State, cluster.Seen(), _settings).Any(c => c is StartFence));
    }

    [Fact]
    public void Firmware_variables_and_extra_drives_count_and_a_guest_without_disks_is_not_covered()
    {
        Assert.Null(Instance(Running(g => g with { Hardware = new() { Firmware = new("/code", new("nfs", "/v")) } })));
        Assert.Null(Instance(Running(g => g with { Hardware = new() { ExtraArguments = ["-drive", "file=/b"] } })));
        var cluster = Running();
        cluster.Change(state => state.With(cluster[1] with { Definition = cluster[1].Definition with { Disks = [] } }));
        Assert.Null(Instance(cluster));
    }

    [Fact]
    public void An_unguarded_host_and_a_cluster_with_old_nodes_are_not_covered()
    {
        Assert.Null(Instance(Running(hasManualTools: true)));
        var upgrading = Running();
        upgrading.Change(state => state with { ExemptsHosts = false });
        Assert.Null(Instance(upgrading));
    }

    [Fact]
    public void A_guest_whose_host_guards_it_is_fenced_and_starts_elsewhere()
    {
        var cluster = Running(hasManualTools: true);
        cluster.Give(new AcknowledgeGuard(Cluster.Node(1), [GuardedHosts.EntryOf(cluster[1]).Fingerprint], []));
        var instance = Instance(cluster)!;
        cluster.Lose(1);
        cluster.Give(new StartFence(instance.Boot));
        Assert.True(instance.NeedsGuard && StorageFences.IsOrdered(cluster.State, instance, _settings));

        cluster.Give(new ConfirmStorageFence(instance.Id, instance.Boot, instance.Token));

        Assert.Equal("pve2", cluster.Run().Where(1));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, false)]
    [InlineData(null, false)]
    public void A_Proxmox_guest_is_covered_only_if_its_node_says_so(bool? isFenceable, bool isCovered)
    {
        var facts = isFenceable is { } says ? new PlatformFacts("", says, TimeSpan.Zero) : null;
        var driver = new DriverDefinition(DriverDefinition.Proxmox) { Platform = facts };
        var cluster = Running(guest => guest with { Driver = driver }, hasManualTools: true);
        Assert.Null(Instance(cluster));

        cluster.Give(new AcknowledgeGuard(Cluster.Node(1), [GuardedHosts.EntryOf(cluster[1]).Fingerprint], []));

        Assert.Equal(isCovered, Instance(cluster) is not null);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Without_a_fence_device_only_a_covered_guest_is_shown_as_protected(bool isCovered)
    {
        var cluster = Running(hasManualTools: !isCovered);
        cluster.HasFenceDevices = false;

        var plan = new Verdicts(cluster.State, cluster.Seen(), _settings).If([Cluster.Node(1)]);

        Assert.Equal(isCovered, plan.Moves.Single().Verdict.Target is not null);
    }

    [Fact]
    public void A_permit_to_restart_a_guest_ends_its_cover()
    {
        var cluster = Running(hasManualTools: true);
        cluster.Give(new AcknowledgeGuard(Cluster.Node(1), [GuardedHosts.EntryOf(cluster[1]).Fingerprint], []));

        cluster.Give(new NoteCopy(cluster[1].Id, cluster[1].Owner!.Value) { IsPermit = true });

        Assert.Null(Instance(cluster));
    }

    [Fact]
    public void The_fence_releases_its_instance_and_nothing_else()
    {
        var cluster = Running().Add(2, on: 1).Run();
        var instance = Instance(cluster)!;
        var confirmation = new ConfirmStorageFence(instance.Id, instance.Boot, instance.Token);
        cluster.Lose(1);
        Assert.False(StorageFences.IsOrdered(cluster.State, instance, _settings));
        Assert.NotNull(cluster.TryGive(confirmation));
        cluster.Give(new StartFence(instance.Boot));
        Assert.NotNull(cluster.TryGive(confirmation with { Token = Token.None }));

        cluster.Give(confirmation);

        Assert.Equal("pve2", cluster.Run().Where(1));
        Assert.Equal(ActualState.Fence, cluster[2].Actual);
        Assert.Equal(NodeCondition.Lost, cluster.State.Nodes[Cluster.Node(1)].Condition);
        Assert.NotNull(cluster.TryGive(confirmation));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_fenced_copy_is_a_problem_until_its_node_is_proven_off(bool isUpgraded)
    {
        var cluster = Running();
        var level = isUpgraded ? FeatureLevel.Release06 : FeatureLevel.Oldest;
        cluster.Change(state => state with { RecordedLevel = level });
        var instance = Instance(cluster)!;
        cluster.Lose(1);
        cluster.Give(new StartFence(instance.Boot));
        Assert.Empty(StorageFences.Problems(cluster.State));

        cluster.Give(StorageFences.Confirmation(cluster.State, instance));

        Assert.Equal(isUpgraded ? ["pve1"] : [], StorageFences.Problems(cluster.State).Select(p => p.Subject).ToArray());
        var denial = cluster.State.Nodes[instance.Boot.Node].DenialIndex!.Value;
        cluster.Give(new ProveBoot(new Proof(instance.Boot, ProofKind.Operator, "root", denial)));
        Assert.Empty(StorageFences.Problems(cluster.State));
    }

    [Fact]
    public void A_fence_device_goes_first_and_an_attempt_is_repeated_only_after_it_has_ended()
    {
        var (cluster, schedule) = (Running(), new StorageFenceSchedule(() => _settings with { Fenceable = null }));
        cluster.Lose(1);
        cluster.Run();
        List<GuestInstance> DueAt(int seconds) =>
            schedule.DueFences(cluster.State, cluster.Seen() with { Now = TimeSpan.FromSeconds(seconds) });

        Assert.Empty(DueAt(0));
        var instance = Assert.Single(DueAt(5));
        Assert.Empty(DueAt(20));
        schedule.Finish(instance, TimeSpan.FromSeconds(20));
        Assert.Empty(DueAt(24));
        Assert.Single(DueAt(25));
    }

    [Fact]
    public void A_running_guest_is_registered_at_once_and_then_periodically()
    {
        var (cluster, schedule) = (Running(), new StorageFenceSchedule(() => _settings));

        Assert.Single(schedule.DueRegistrations(cluster.State, TimeSpan.Zero));
        Assert.Empty(schedule.DueRegistrations(cluster.Add(2).Run().State, TimeSpan.FromSeconds(1)));
        Assert.Single(schedule.DueRegistrations(cluster.State, StorageFenceSchedule.RegistrationInterval));
    }

    private static GuestInstance? Instance(Cluster cluster) =>
        StorageFences.InstanceOf(cluster.State, cluster[1], _settings);

    private static Cluster Running(Func<ResourceDefinition, ResourceDefinition>? edit = null, bool hasManualTools = false)
    {
        var cluster = new Cluster(3, hasManualTools: hasManualTools) { Epoch = new(1, Cluster.Node(2), 1) };
        var guest = Cluster.Definition(1) with { Disks = [_image] };
        cluster.Give(new EnableExemptions());
        Assert.Equal("pve1", cluster.Add(1, edit?.Invoke(guest) ?? guest, on: 1).Run().Where(1));
        return cluster;
    }
}
