using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Setup;

internal static class SetupHosts
{
    /// <summary>This host, as the drivers' setup steps and checks see it. The settings must come from a file.</summary>
    public static SetupHost SetupHost(this NodeSettings settings) => new(
        settings.ForDrivers,
        settings.File!,
        [.. settings.Nodes.Values.Select(n => new SetupPeer(n.Name, n.Host, n.Port, n.SecondAddress, n.IsArbiter))],
        settings.Watchdog.Device,
        settings.Watchdog.ProvesWithSoftdog,
        new ToolRunner(SystemClock.Instance),
        SystemClock.Instance,
        Console.WriteLine);
}
