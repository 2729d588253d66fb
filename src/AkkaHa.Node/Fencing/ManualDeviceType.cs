using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Manual;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Fencing;

/// <summary>An operator's confirmation.</summary>
internal sealed class ManualDeviceType() : FenceDeviceType("manual")
{
    public override FenceDeviceSettings Read(DeviceEntry entry) =>
        new FenceDeviceSettings.Manual(entry.Name);

    public override IFenceDevice? Create(
        FenceDeviceSettings device, NodeSettings node, IToolRunner tools, TimeProvider time) =>
        device is FenceDeviceSettings.Manual own ? new ManualDevice(own.Name) : null;
}
