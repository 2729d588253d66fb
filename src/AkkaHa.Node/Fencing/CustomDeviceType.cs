using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Embedding;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Fencing;

/// <summary>A fence device of the embedding program. Its constructor reads its settings.</summary>
internal sealed class CustomDeviceType(string name, Type implementation) : FenceDeviceType(name)
{
    public override FenceDeviceSettings Read(DeviceEntry entry) =>
        new Custom(entry.Name, Name, entry.Timing(new FenceTiming()), entry.Section.Defer());

    public override IFenceDevice? Create(
        FenceDeviceSettings device, NodeSettings node, IToolRunner tools, TimeProvider time) =>
        device is Custom custom && custom.Type == Name
            ? PluginActivator.Create<IFenceDevice>(
                implementation, node, new FenceDeviceContext(custom.Name, Name, custom.Timing, time), custom.Section)
            : null;

    private sealed record Custom(string Name, string Type, FenceTiming Timing, Section Section)
        : FenceDeviceSettings(Name);
}
