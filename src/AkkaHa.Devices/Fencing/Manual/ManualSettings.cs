namespace AkkaHa.Devices.Fencing.Manual;

internal sealed record ManualSettings(string Name) : IFenceSettings
{
    public static FenceDeviceType DeviceType { get; } = new("manual", entry => new ManualSettings(entry.Name));

    public IFenceDevice Create(FenceHost host) => new ManualDevice(Name);
}
