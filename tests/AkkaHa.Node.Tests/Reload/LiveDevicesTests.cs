using AkkaHa.Devices.Processes;
using AkkaHa.Node.Reload;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Tests.Reload;

public sealed class LiveDevicesTests
{
    private const string Cluster = """
        akkaha {
          node = a
          data-directory = /var/lib/akkaha
          nodes { a.address = "127.0.0.1:1", b.address = "127.0.0.1:2", c.address = "127.0.0.1:3" }
          storage.vms { type = nfs, path = /mnt/vm }
          fencing.devices.power { type = exec, command = [/bin/false], proves-off = on, reads-host = on }
          fencing.devices.cable { type = exec, command = [/bin/false], proves-off = on }
        }

        """;

    [Theory]
    [InlineData("a = [[power]]", true)]
    [InlineData("a = [[cable]]", false)]
    [InlineData("b = [[power]]", false)]
    public void Drivers_learn_with_a_reload_whether_this_nodes_locks_can_be_released(string levels, bool expected)
    {
        var devices = new DeviceFactory(TimeProvider.System, new ToolRunner(TimeProvider.System));
        var live = new LiveDevices(SettingsReader.Read(Cluster, "test"), devices, TimeProvider.System);
        var storages = live.AllStorages;
        Assert.False(Assert.Single(storages).IsNodePowerRead);

        live.Reload(SettingsReader.Read($"{Cluster}akkaha.fencing.nodes.{levels}", "test"));

        Assert.Equal(expected, Assert.Single(storages).IsNodePowerRead);
    }
}
