using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Setup;

internal static class SetupHosts
{
    public static SetupHost SetupHost(this NodeSettings settings) =>
        settings.HostForSetup(SystemClock.Instance, Console.WriteLine);
}
