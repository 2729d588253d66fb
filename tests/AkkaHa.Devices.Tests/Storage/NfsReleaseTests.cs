using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Nfs;
using AkkaHa.Devices.Tests.Storage.Contract;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Storage;

public sealed class NfsReleaseTests
{
    [Theory]
    [Requires("root", "linux.uml", "rpc.nfsd", "ganesha.nfsd", "qemu-io", "/dev/net/tun")]
    [InlineData("nfs4")]
    [InlineData("ganesha")]
    public async Task A_real_server_frees_the_image_lock_of_a_dead_kernel_client_and_no_other(string server)
    {
        using var lab = new StorageLab();
        await lab.StartAsync(server);
        foreach (var (host, command) in new[] { (1, "create 101"), (1, "lock 101"), (2, "create 102"), (2, "lock 102") })
            Assert.Equal("ok", await lab.AskAsync(host, command));
        Assert.Equal("file.locking=on", await lab.AskAsync(1, "locking canary"));
        Assert.Equal("file.locking=off", await lab.AskAsync(1, "locking guest"));
        Assert.Equal("file.locking=on", await lab.AskAsync(1, "locking fenced"));
        var client = await lab.AskAsync(2, "nfs-client");
        await lab.CutPowerAsync(2);

        Assert.EndsWith("in time", await lab.AskAsync(1, $"release 0 {client}"), StringComparison.Ordinal);
        Assert.Equal("ok", await lab.AskAsync(1, $"release 60 {client.Replace("pve2", "pve7", StringComparison.Ordinal)}"));
        Assert.Contains("lock", await lab.AskAsync(1, "lock 102"), StringComparison.Ordinal);
        Assert.Equal("ok", await lab.AskAsync(1, $"release 60 {client}"));

        Assert.Equal("ok", await lab.AskAsync(1, "lock 102"));
        await lab.BootAsync(3);
        Assert.Contains("lock", await lab.AskAsync(3, "lock 101"), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Long")]
    [Requires("root", "linux.uml", "rpc.nfsd", "qemu-io", "/dev/net/tun")]
    public Task A_lock_is_freed_on_hosts_with_only_IPv6() =>
        A_real_server_frees_the_image_lock_of_a_dead_kernel_client_and_no_other("nfs4-ipv6");

    [Theory]
    [Trait("Tier", "Quick")]
    [InlineData("(null)\n", "\n", "Linux NFSv4.2 pve1.example.org")]
    [InlineData("", "", "Linux NFSv4.2 pve1.example.org")]
    [InlineData("own\n", "module\n", "Linux NFSv4.2 own/pve1.example.org")]
    [InlineData("(null)\n", "module\n\n", "Linux NFSv4.2 module\n/pve1.example.org")]
    public void The_owner_string_is_the_kernels(string identifier, string parameter, string expected) =>
        Assert.Equal(expected, NfsLocks.Owner("4.2", "pve1.example.org", identifier, parameter));

    [Theory]
    [Trait("Tier", "Quick")]
    [InlineData("proto=tcp,port=0,clientaddr=10.0.0.1,addr=10.0.0.9", "10.0.0.9:2049")]
    [InlineData("proto=tcp6,port=12049,addr=fd00::9", "[fd00::9]:12049")]
    public void The_server_is_the_mounted_address(string options, string expected) =>
        Assert.Equal(expected, $"{NfsMount.Of("/vm", MountTable.Of($"nas:/ /vm nfs4 vers=4.1,{options}"))!.Server}");

    [Fact]
    [Trait("Tier", "Quick")]
    public async Task A_fragmented_reply_is_read_and_a_damaged_one_is_at_worst_an_io_error()
    {
        var reply = new XdrWriter().Ints(8, 7, 1, int.MinValue | 0x14, 0, 0, 0, 0, 42).ToArray();
        Assert.Equal(42, (await RpcConnection.ReadReplyAsync(new MemoryStream(reply), 7, default)).Int());

        var random = new Random(1);
        for (var round = 0; round < 2000; round++)
        {
            var damaged = reply[..random.Next(20, reply.Length + 1)];
            damaged[random.Next(damaged.Length)] = (byte)random.Next(256);
            var error = await Record.ExceptionAsync(() => RpcConnection.ReadReplyAsync(new MemoryStream(damaged), 7, default));
            Assert.True(error is null or IOException, $"{error}");
        }
    }
}
