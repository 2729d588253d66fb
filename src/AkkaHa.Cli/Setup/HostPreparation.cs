using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Setup;

/// <summary>
/// All that a node needs on its host outside the configuration directory. It follows from the settings alone, so a host
/// that creates a cluster, joins, replaces another or is restored ends up the same. Each step can be repeated.
/// </summary>
internal static class HostPreparation
{
    /// <summary>Does nothing for a configuration that this host's service does not run.</summary>
    public static async Task RunAsync(string nodeFile, CancellationToken stop)
    {
        if (nodeFile != NodeOption.DefaultFile)
            return;
        var settings = SettingsReader.ReadFile(nodeFile);
        if (!settings.Self.IsArbiter && settings.Watchdog.Device is { } device)
            await SetupWatchdog.ProvideAsync(device).ConfigureAwait(false);
        foreach (var driver in settings.OwnDrivers)
            await driver.Setup.PrepareAsync(settings.SetupHost(), stop).ConfigureAwait(false);
    }
}
