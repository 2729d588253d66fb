using AkkaHa.Devices.Fencing;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Embedding;

/// <summary>A fence device of the embedding program. Its constructor reads the rest of its section.</summary>
internal sealed record CustomDeviceSettings(
    string Name, string Type, Type Implementation, FenceTiming Timing, Section Section) : IFenceSettings
{
    public static FenceDeviceType DeviceType(string type, Type implementation) => new(type, entry =>
        new CustomDeviceSettings(
            entry.Name, type, implementation, entry.Timing(new()), ((Section)entry.Section).Defer()));

    public IFenceDevice Create(FenceHost host) => PluginActivator.Create<IFenceDevice>(
        Implementation, host.Services, new FenceDeviceContext(Name, Type, Timing, host.Time), Section);
}
