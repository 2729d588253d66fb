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
}
