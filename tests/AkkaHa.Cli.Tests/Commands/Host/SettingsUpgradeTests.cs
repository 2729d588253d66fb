using AkkaHa.Node.Settings;

namespace AkkaHa.Cli.Tests.Commands.Host;

public sealed class SettingsUpgradeTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("", "tcg", 1)]
    [InlineData("akkaha.hypervisor.qemu.accelerator = kvm", "kvm", 0)]
    public async Task An_upgraded_node_keeps_the_accelerator_of_its_running_guests(string shared, string expected, int added)
    {
        _scratch.File("cluster.conf", shared);
        var file = _scratch.File("node.conf", $$"""
            include "cluster.conf"
            akkaha { node = pve1, data-directory = "{{_scratch.Folder}}", nodes.pve1.address = "127.0.0.1:4400" }
            """);

        foreach (var _ in Enumerable.Range(0, 2))
            Assert.Equal(0, (await Akkaha.Run(_scratch.Folder, "keep-old-defaults", file)).ExitCode);

        Assert.Equal(expected, SettingsReader.ReadFile(file).Accelerator);
        var lines = await File.ReadAllLinesAsync(file);
        Assert.Equal(added, lines.Count(line => line == "akkaha.hypervisor.qemu.accelerator = tcg"));
    }

    [Theory]
    [InlineData("", 7, 3)]
    [InlineData("akkaha.lease.renew = 3s", 10, 3)]
    [InlineData("akkaha.lease.node-ttl = 30s", 30, 3)]
    [InlineData("akkaha.timing { freeze-tolerance = 8s, stable-after = 8s, quorum-timeout = 20s }", 11, 10)]
    [InlineData("akkaha { lease.node-ttl = 13s, watchdog.timeout = 11s }", 13, 11)]
    public async Task An_upgraded_node_keeps_the_shared_timeouts_until_the_cluster_sets_others(
        string shared, double nodeTtl, double watchdog)
    {
        _scratch.File("cluster.conf", shared);
        var file = _scratch.File("node.conf", $$"""
            include "cluster.conf"
            akkaha { node = pve1, data-directory = "{{_scratch.Folder}}", nodes.pve1.address = "127.0.0.1:4400" }
            """);
        (double, double) Timeouts()
        {
            var settings = SettingsReader.ReadFile(file);
            return (settings.Lease.NodeTtl.TotalSeconds, settings.Watchdog.Timeout.TotalSeconds);
        }

        Assert.Equal(0, (await Akkaha.Run(_scratch.Folder, "keep-old-defaults", file)).ExitCode);

        Assert.Equal((nodeTtl, watchdog), Timeouts());
        _scratch.File("cluster.conf", "akkaha { lease.node-ttl = 13s, watchdog.timeout = 11s }");
        Assert.Equal((13, 11), Timeouts());
    }
}
