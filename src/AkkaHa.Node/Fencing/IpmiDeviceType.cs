using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Ipmi;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Fencing;

/// <summary>A BMC over IPMI.</summary>
internal sealed class IpmiDeviceType() : FenceDeviceType("ipmi")
{
    private const int MaxPort = 65535;

    public override FenceDeviceSettings Read(DeviceEntry entry) =>
        new FenceDeviceSettings.Ipmi(Settings(entry, entry.Section));

    public override IFenceDevice? Create(
        FenceDeviceSettings device, NodeSettings node, IToolRunner tools, TimeProvider time) =>
        device is FenceDeviceSettings.Ipmi own
            ? new IpmiDevice(own.Settings, tools, time, new(Path.Combine(node.Hypervisor.RunDirectory, "ipmitool")))
            : null;

    private static IpmiSettings Settings(DeviceEntry entry, Section section)
    {
        var (host, port) = FenceAddress.Split(section.Text("host"));
        if (port is not null && section.Has("port") && section.Number("port", 1, MaxPort) != port)
            throw section.Wrong(
                "host",
                FormattableString.Invariant($"includes the port {port}, which conflicts with the port setting"));
        var detectsCipher = !section.Has("cipher") || section.Text("cipher") == "auto";
        return new(entry.Name, host, section.Text("user"), section.Text("password-file"))
        {
            Port = port ?? (section.Has("port") ? section.Number("port", 1, MaxPort) : 623),
            Cipher = detectsCipher ? 3 : section.Number("cipher", 0, 17),
            DetectsCipher = detectsCipher,
            Interface = section.Has("interface") ? section.Choice("interface", "lanplus", "lan") : "lanplus",
            Privilege = section.Has("privilege")
                ? section.Choice("privilege", "ADMINISTRATOR", "OPERATOR")
                : "ADMINISTRATOR",
            PacketRetries = section.Has("packet-retries") ? section.Number("packet-retries", 2, 20) : 2,
            Uuid = section.Has("uuid")
                ? SystemUuid.Parse(section.Text("uuid")) ?? throw section.Wrong(
                    "uuid", "is not a valid system UUID; run 'akkaha fence test' to see the UUID that the BMC reports")
                : null,
            Timing = entry.Timing(IpmiSettings.DefaultTiming),
        };
    }
}
