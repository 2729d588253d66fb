using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Ceph;

namespace AkkaHa.Devices.Tests.Storage;

[Trait("Tier", "System")]
[Requires("ceph-mon", "ceph-osd", "ceph-mds", "ceph")]
public sealed class CephMdsTests(CephServer ceph) : IClassFixture<CephServer>
{
    [Fact]
    public async Task Doctor_accepts_only_a_capability_with_which_a_metadata_server_can_be_failed()
    {
        const string Others = "profile rbd, allow command \"osd down\"";
        const string Capability = "allow service mds rw";
        await StartFileSystemAsync();
        // Doctor asks only on a host that has a mount.
        using var sys = new TempFolder();
        Directory.CreateDirectory(sys["kernel/debug/ceph/0"]);
        sys.Write("kernel/debug/ceph/0/status", "instance: client.4305 (3)127.0.0.1:0/2345\n");
        var scanner = new CephScanner(ceph.Directory, sys.Path);
        var storage = new StorageDefinition("fs", StorageType.Cephfs, "/mnt/fs", true) { CephfsLogin = ceph.Access };
        var host = new CephHost([storage], scanner, Real.Time);
        async Task<CephIdentity> ServerAsync() => (await host.ScanAsync()).Single(each => each.Role == CephRole.Mds);
        Task GrantAsync(string more) => ceph.AdminAsync(
            "ceph", "auth", "caps", "client.akkaha", "mon", $"{Others}, {more}", "osd", "profile rbd pool=vms");

        await GrantAsync(Capability);
        var server = await ServerAsync();
        await GrantAsync("allow r, allow command \"mds fail\"");
        var refusal = await Assert.ThrowsAsync<IOException>(() => host.ReleaseAsync([server], InTime));
        Assert.Contains(Capability, CephReleaseCheck.Of(storage, scanner, readsPower: true)!.Text);
        Assert.Contains(Capability, refusal.Message);

        await GrantAsync(Capability);
        Assert.False(CephReleaseCheck.Of(storage, scanner, readsPower: true)!.IsOpen);
        Assert.Contains($":{server.Name}}} state up:active", await DumpAsync());
        await host.ReleaseAsync([server], InTime);
        Assert.DoesNotContain($":{server.Name}}}", await DumpAsync());
    }

    private static TimeSpan InTime => HostClock.BootTime() + Real.Patience;

    private Task<string> DumpAsync() => ceph.AdminAsync("ceph", "fs", "dump");

    private async Task StartFileSystemAsync()
    {
        var keyring = $"{ceph.Directory}/mds.keyring";
        await ceph.AdminAsync(
            "ceph", "-o", keyring, "auth", "get-or-create", "mds.a",
            "mon", "profile mds", "osd", "allow *", "mds", "allow *");
        await ceph.AdminAsync("ceph", "osd", "pool", "create", "metadata", "1");
        await ceph.AdminAsync("ceph", "fs", "new", "fs", "metadata", "vms", "--force");
        ceph.StartMetadataServer(keyring);
        await Real.EventuallyAsync(DumpAsync, dump => dump.Contains("up:active", StringComparison.Ordinal), "an MDS");
    }
}
