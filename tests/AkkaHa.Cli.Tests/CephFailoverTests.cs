using System.Text.Json.Nodes;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Node.Settings;

namespace AkkaHa.Cli.Tests;

[Collection(LabCollection.Name)]
[Trait("Tier", "System")]
[Requires("ceph-mon", "ceph-osd", "ceph", "qemu-system-x86_64")]
public sealed class CephFailoverTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task After_a_power_cut_the_dead_nodes_lock_is_broken_and_the_guest_writes_on_another_node()
    {
        var lab = Path.Combine(_scratch.Folder, "lab");
        try
        {
            await Run("lab", "up", "--folder", lab, "--storage", "ceph", "--vms", "1", "--power", "controller");
            var config = Path.Combine(lab, "machines/pve1/node.conf");
            await Run("drill", "canary", "vm:900", "--disk", "lab:canary", "--on", "pve3", "--wait", "--config", config);
            // An image is locked by its first write.
            var image = new RbdImage(SettingsReader.ReadFile(config).Storages["lab"].Definition.Ceph!, "canary");
            using var giveUp = new CancellationTokenSource(TimeSpan.FromMinutes(1));
            while (CanaryDisk.Read(image).State is null)
                await Task.Delay(100, giveUp.Token);

            var report = JsonNode.Parse(await Run("drill", "run", "power-off", "pve3", "--json", "--config", config))!;

            Assert.Equal(("PASS", 0), ((string)report["result"]!, (int)report["conflicts"]!));
            var survivor = (string)Assert.Single(report["vms"]!.AsArray())!["to"]!;
            var log = await File.ReadAllTextAsync(Path.Combine(lab, "machines", survivor, "daemon.log"));
            Assert.Contains("vm:900: broke the stale lock", log, StringComparison.Ordinal);
        }
        finally
        {
            await Akkaha.Run(_scratch.Folder, ["lab", "down", "--folder", lab]);
        }
    }

    private async Task<string> Run(params string[] arguments)
    {
        var result = await Akkaha.Run(_scratch.Folder, arguments);
        Assert.True(result.ExitCode == 0, $"{result.Output}\n{result.Error}");
        return result.Output;
    }
}
