using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Ceph;

namespace AkkaHa.Devices.Tests.Storage;

[Trait("Tier", "Quick")]
public sealed class CephScannerTests
{
    // The first line has the format of status_show in Linux's fs/ceph/debugfs.c.
    [Theory]
    [InlineData("instance: client.4305 (3)10.0.0.1:0/2345", "10.0.0.1:0/2345")]
    [InlineData("instance: client.4305 (0)[fd00::1]:0/2345", "[fd00::1]:0/2345")]
    [InlineData("instance: client.4305 (3)10.0.0.1:0/0", null)]
    [InlineData("", null)]
    public void A_kernel_mount_is_named_by_its_address_and_a_nonce(string status, string? expected)
    {
        using var folder = new TempFolder();
        Directory.CreateDirectory(folder["kernel/debug/ceph/cluster.client4305"]);
        File.WriteAllText(folder["kernel/debug/ceph/cluster.client4305/status"], $"{status}\nblocklisted: false\n");
        var scanner = new CephScanner(folder["sockets"], sys: folder["."]);

        var clients = scanner.Clients(new("vms", StorageType.Cephfs, "/mnt/vm", true));

        Assert.Equal(expected, clients.SingleOrDefault()?.Name);
    }
}
