namespace AkkaHa.Devices.Tests.Storage.Contract;

[Trait("Tier", "Long")]
[Requires("root", "ip", "ceph-mon", "ceph-osd", "rbd", "linux.uml", "modprobe")]
public sealed class MappedRbdTests(StorageLab lab) : IClassFixture<StorageLab>
{
    private const string Map = "shell echo 10.91.0.100:3300 name=vm,ms_mode=prefer-crc,"
        + "secret=$(ceph-authtool -p -n client.vm ${CEPH_CONF%/*}/keyring) vms disk - | tee /sys/bus/rbd/add*";

    private const string Write = "shell dd if=/dev/zero of=/dev/rbd0 bs=4k count=1 oflag=direct";

    [Fact]
    public async Task A_dead_hosts_mapping_is_found_and_its_lock_no_longer_has_a_watcher_once_it_is_blocklisted()
    {
        await lab.StartAsync("rbd-kernel");
        await lab.OnServerAsync("rbd create --size 4M vms/disk");
        await lab.AskAsync(2, Map);
        Assert.Equal("ok", await lab.AskAsync(2, Write));
        var client = await lab.AskAsync(2, "ceph-clients");
        await lab.CutPowerAsync(2);
        await lab.OnServerAsync($"rbd status vms/disk | grep -F watcher={client}");

        Assert.Equal("ok", await lab.AskAsync(1, $"blocklist {client}"));

        await lab.OnServerAsync("rbd status vms/disk | grep 'Watchers: none'");
        await lab.AskAsync(1, Map);
        Assert.Equal("ok", await lab.AskAsync(1, Write));
    }
}
