using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Ssh;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Fencing;

/// <summary>A command run on the node itself over SSH.</summary>
internal sealed class SshDeviceType() : FenceDeviceType("ssh")
{
    public override FenceDeviceSettings Read(DeviceEntry entry) =>
        new FenceDeviceSettings.Ssh(Settings(entry, entry.Section));

    public override IFenceDevice? Create(
        FenceDeviceSettings device, NodeSettings node, IToolRunner tools, TimeProvider time) =>
        device is FenceDeviceSettings.Ssh own
            ? new SshDevice(
                own.Settings with { HasKernelBootIds = node.BootIdFile == HostFacts.KernelBootIdFile }, tools, time)
            : null;

    private static SshSettings Settings(DeviceEntry entry, Section section)
    {
        var ssh = new SshSettings(entry.Name, section.Text("key-file")) { Hosts = entry.ByNode("hosts") };
        return ssh with
        {
            User = section.Has("user") ? section.Text("user") : ssh.User,
            Port = section.Has("port") ? section.Number("port", 1, 65535) : ssh.Port,
            KnownHostsFile = section.Has("known-hosts-file") ? section.Text("known-hosts-file") : ssh.KnownHostsFile,
            OffCommand = section.Has("off-command") ? section.Text("off-command") : ssh.OffCommand,
            Timing = entry.Timing(ssh.Timing),
        };
    }
}
