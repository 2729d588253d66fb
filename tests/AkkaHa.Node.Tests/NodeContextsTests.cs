using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Manual;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Tests;

public sealed class NodeContextsTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public void An_arbiter_is_not_fenced_though_it_has_a_fence_device()
    {
        File.WriteAllText(_file, """
            akkaha {
              node = pve1
              data-directory = /var/lib/akkaha
              nodes { pve1 { address = "10.0.0.1:4400" }, pve2 { address = "10.0.0.2:4400", role = arbiter } }
            }
            """);
        var settings = SettingsReader.ReadFile(_file);
        ImmutableList<ImmutableList<IFenceDevice>> levels = [[]];
        var machine = new NodeHost(
            new Boot(settings.Node, new BootId("b1")), () => 0, "machine-1", null!, null!, "none", settings.Nodes.Keys.ToImmutableSortedDictionary(node => node, _ => levels), () => Guid.Empty, () => 0);

        Assert.Equal([settings.Node], NodeContexts.Of(settings, machine).Manager.Fenceable!);
    }

    [Fact]
    public void A_node_with_only_a_manual_device_is_fenced_but_cannot_be_switched()
    {
        File.WriteAllText(_file, """akkaha { node = pve1, data-directory = /var/lib/akkaha, nodes.pve1.address = "10.0.0.1:4400" }""");
        var settings = SettingsReader.ReadFile(_file);
        ImmutableList<ImmutableList<IFenceDevice>> levels = [[new ManualDevice("person")]];
        var machine = new NodeHost(
            new Boot(settings.Node, new BootId("b1")), () => 0, "machine-1", null!, null!, "none", settings.Nodes.Keys.ToImmutableSortedDictionary(node => node, _ => levels), () => Guid.Empty, () => 0);

        var manager = NodeContexts.Of(settings, machine).Manager;

        Assert.Equal([settings.Node], manager.Fenceable!);
        Assert.False(manager.CanSwitch(settings.Node));
    }

    [Theory]
    [InlineData("proxmox", "auto", 1, 180)]
    [InlineData("proxmox", "auto", 120, 300)]
    [InlineData("proxmox", "30s", 1, 30)]
    [InlineData("qemu", "auto", 1, 300)]
    [InlineData("libvirt", "auto", 1, 300)]
    [InlineData("libvirt", "auto", 256, 572)]
    public void An_automatic_stop_timeout_is_never_shorter_than_that_of_the_platform(
        string type, string timeout, int memoryGib, int seconds)
    {
        File.WriteAllText(_file, $$"""
            akkaha { node = pve1, data-directory = /var/lib/akkaha, nodes.pve1.address = "10.0.0.1:4400" }
            akkaha { hypervisor.type = {{type}}, timing.stop-timeout = {{timeout}} }
            """);
        var settings = SettingsReader.ReadFile(_file);
        var machine = new NodeHost(
            new Boot(settings.Node, new BootId("b1")), () => 0, "machine-1", null!, null!, "none",
            ImmutableSortedDictionary<NodeName, ImmutableList<ImmutableList<IFenceDevice>>>.Empty,
            () => Guid.Empty, () => 0)
        {
            StopTimeout = settings.Drivers.Max(driver => driver.StopTimeout),
        };

        var times = NodeContexts.Of(settings, machine).Times;

        Assert.Equal(TimeSpan.FromSeconds(seconds), times.StopTimeoutOf(memoryGib * 1024));
    }
}
