using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Proxmox;

namespace AkkaHa.Devices.Tests.Drivers.Proxmox;

/// <summary>The container is on node a, and is replicated to b.</summary>
[Requires("python3", "flock")]
public sealed class ProxmoxReplicaTests : StandInCluster
{
    private readonly long _now = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();

    private string[] Calls => ProxmoxHost.Lines(_folder["calls"]);

    [Theory]
    [InlineData("Member", 60, "akkaha fence off a")]
    [InlineData("Off", 1, "akkaha set ct:200 --rpo 1h")]
    public async Task A_replica_is_not_used_while_the_newer_disks_are_up_or_beyond_the_RPO(
        string proven, int rpo, string remedy)
    {
        _folder.Write("snapshots", Snapshot(disk: 0, age: 250));
        await Lose(Enum.Parse<HostState>(proven), rpo);

        var outcome = await _b.Start(StandInNode.Container);

        Assert.Equal((StartVerdict.Waiting, "a"), (outcome.Verdict, Config(_ct).Node));
        Assert.Contains(remedy, outcome.Detail, StringComparison.Ordinal);
        Assert.Null(_b.Platform.TakeLoss(_ct));
    }

    [Fact]
    public async Task A_failover_after_a_partial_run_gives_all_disks_one_age_and_reports_the_loss()
    {
        await _a.Pct("set 200 --mp0 zfs:subvol-200-disk-1");
        _folder.Write("snapshots", $"{Snapshot(0, 250)}\n{Snapshot(0, 10)}\n{Snapshot(1, 250)}");
        await Lose(HostState.Off, rpo: 60);

        Assert.True((await _b.Start(StandInNode.Container)).Runs);

        Assert.Equal(
            [
                $"zfs rollback -r {Snapshot(1, 250)}", "zfs unmount tank/subvol-200-disk-1",
                $"zfs rollback -r {Snapshot(0, 250)}", "zfs unmount tank/subvol-200-disk-0",
            ],
            Calls);
        Assert.Contains("up to 5 min on a", _b.Platform.TakeLoss(_ct), StringComparison.Ordinal);
        Assert.Null(_b.Platform.TakeLoss(_ct));
    }

    [Fact]
    public async Task A_leftover_snapshot_does_not_qualify_a_node_without_a_job()
    {
        _folder.Write("snapshots", Snapshot(0, 10));
        _folder.Write("jobs", "local: 200-1\n\ttarget c\n\tsource a\n");

        Assert.Single(await _b.Driver.CheckAsync([StandInNode.Container]));
        Assert.Empty(_b.Driver.Replicas);
    }

    [Fact]
    public async Task A_container_fails_back_before_the_scheduler_has_reversed_its_job()
    {
        _folder.Write("snapshots", Snapshot(0, 10));
        LeaveJobUnreversed(200);

        var outcome = await _b.Start(StandInNode.Container);

        Assert.True(outcome.Runs, outcome.Detail);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_migration_waits_for_a_running_replication(bool isSentByOwner)
    {
        LeaveJobUnreversed(100);
        var run = _a.Qm("replicate 100");
        await Until(() => File.Exists(_folder["replicating"]));

        await (isSentByOwner
            ? _a.Driver.CopyToSwitchOverAsync(_vm, "b", new MigrationLimits(), _ => { })
            : _b.Platform.FetchAsync(_vm, default));

        await run;
        Assert.Equal("b", Config(_vm).Node);
    }

    [Fact]
    public async Task A_host_that_shuts_down_replicates_and_then_lets_the_next_node_fetch_the_guest()
    {
        LeaveJobUnreversed(200);
        _a.Platform.Know(Evidence(HostState.Member, rpo: 60));

        var sending = _a.Platform.SendDisksAsync(Assert.Fail, default);
        await Until(() => Calls.Length > 0 || sending.IsCompleted);
        var fetching = _b.Platform.FetchAsync(_ct, default);
        await sending;

        Assert.Equal(["pvesr run --id 200-0"], Calls);
        Assert.Equal(("b", null), (Config(_ct).Node, Config(_ct).Lock));
        await fetching;
    }

    private void LeaveJobUnreversed(int vmid) => _folder.Write("jobs", $"local: {vmid}-0\n\ttarget a\n\tsource b\n");

    private string Snapshot(int disk, int age) => $"tank/subvol-200-disk-{disk}@__replicate_200-0_{_now - age}__";

    private async Task Lose(HostState proven, int rpo)
    {
        await Fail("a", proven);
        _b.Platform.Know(Evidence(proven, rpo));
    }

    private FenceEvidence Evidence(HostState proven, int rpo)
    {
        var definition = new ResourceDefinition(_ct, Guid.Empty, "", 1, 1, []) { Rpo = TimeSpan.FromMinutes(rpo) };
        var guest = new ResourceRecord(definition, RequestedState.Started, ActualState.Starting)
        {
            AwaySince = DateTimeOffset.FromUnixTimeSeconds(_now),
        };
        return new(new Dictionary<NodeName, HostState> { [new("a")] = proven }, []) { Guests = [guest] };
    }
}
