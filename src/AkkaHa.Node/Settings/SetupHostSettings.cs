using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Node.Settings;

internal static class SetupHostSettings
{
    /// <summary>This host, as the drivers' setup steps and checks see it. The settings must come from a file.</summary>
    public static SetupHost HostForSetup(this NodeSettings settings, TimeProvider time, Action<string> print) => new(
        settings.ForDrivers,
        settings.File!,
        [.. settings.Nodes.Values.Select(n => new SetupPeer(n.Name, n.Host, n.Port, n.SecondAddress, n.IsArbiter))],
        settings.Watchdog.Device,
        settings.Watchdog.ProvesWithSoftdog,
        new ToolRunner(time),
        time,
        print);
}
