using System.Net;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Ceph;

namespace AkkaHa.Devices.Tests.Storage;

[Trait("Tier", "System")]
[Requires("ceph-mon", "ceph-osd", "ceph")]
public sealed class CephReleaseTests(CephServer ceph) : IClassFixture<CephServer>
{
    private CephScanner Scanner => new(ceph.Directory);

    [Fact]
    public async Task Only_the_recorded_run_of_an_osd_is_marked_down_and_only_with_the_capability_that_doctor_names()
    {
        var host = HostOf(ceph.Storage);
        var own = await host.ScanAsync();
        Assert.Equal([(CephRole.Monitor, "a"), (CephRole.Osd, "0")], own.Select(each => (each.Role, each.Name)));
        Assert.All(own[0].Endpoints.Split(' '), endpoint => Assert.NotEqual(0, IPEndPoint.Parse(endpoint).Port));
        const string Capability = "allow command \"osd down\"";
        var refusal = await Assert.ThrowsAsync<IOException>(() => host.ReleaseAsync(own, InTime));
        Assert.Contains(Capability, refusal.Message);
        Assert.Matches($"about 30 s.*{Capability}", CephReleaseCheck.Of(ceph.Storage, Scanner, readsPower: true)!.Text);

        await ceph.AdminAsync(
            "ceph", "auth", "caps", "client.akkaha", "mon", $"profile rbd, {Capability}", "osd", "profile rbd pool=vms");

        Assert.False(CephReleaseCheck.Of(ceph.Storage, Scanner, readsPower: true)!.IsOpen);
        await host.ReleaseAsync([own[1] with { UpFrom = own[1].UpFrom - 1 }], InTime);
        await Assert.ThrowsAsync<TimeoutException>(() => host.ReleaseAsync(own, HostClock.BootTime()));
        Assert.Matches("\"dead_epoch\": ?0", await ceph.AdminAsync("ceph", "osd", "dump", "--format", "json"));
        await host.ReleaseAsync(own, InTime);
        Assert.Matches("\"dead_epoch\": ?[1-9]", await ceph.AdminAsync("ceph", "osd", "dump", "--format", "json"));
    }

    [Fact]
    public async Task An_election_is_called_only_for_a_monitor_in_the_quorum()
    {
        var monitor = Scanner.Sockets().Single(socket => socket.Type == "mon");
        Task<long> EpochAsync() => Task.FromResult((long)monitor.Query("mon_status")!["election_epoch"]!);
        var before = await EpochAsync();

        await HostOf(ceph.Storage).AbandonAsync(new("vms", CephRole.Monitor, "unknown"), callsElection: true);
        await HostOf(ceph.Storage).AbandonAsync(new("vms", CephRole.Monitor, "a"), callsElection: false);
        Assert.Equal(before, await EpochAsync());

        await HostOf(ceph.Storage).AbandonAsync(new("vms", CephRole.Monitor, "a"), callsElection: true);
        await Real.EventuallyAsync(EpochAsync, epoch => epoch > before, "an election");
    }

    [Fact]
    public async Task Nothing_is_published_with_release_locks_off() =>
        Assert.Empty(await HostOf(ceph.Storage with { ReleasesLocks = false }).ScanAsync());

    private static TimeSpan InTime => HostClock.BootTime() + Real.Patience;

    private CephHost HostOf(StorageDefinition storage) => new([storage], Scanner, Real.Time);
}
