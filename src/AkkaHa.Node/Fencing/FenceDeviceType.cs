using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Fencing;

/// <summary>A value of <c>type</c> under <c>akkaha.fencing.devices</c>: reads and creates such devices.</summary>
internal abstract class FenceDeviceType(string name)
{
    public string Name => name;

    public abstract FenceDeviceSettings Read(DeviceEntry entry);

    /// <returns>The device; null if the settings belong to another type.</returns>
    public abstract IFenceDevice? Create(
        FenceDeviceSettings device, NodeSettings node, IToolRunner tools, TimeProvider time);
}
