using System.CommandLine;
using AkkaHa.Cli.Commands.Host;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Storage;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary>Internal commands with which AkkaHa starts its helper processes.</summary>
internal static class HiddenCommands
{
    public const string WatchdogFeederName = "watchdog-feeder";

    public static IEnumerable<Command> All()
    {
        yield return HiddenCommand.Create(
            WatchdogFeederName, "the feeder of a watchdog", (arguments, _) => WatchdogFeeder.RunAsync(arguments));
        yield return HiddenCommand.Create(
            PathProbe.CommandName, "one probe of a storage", (arguments, _) => PathProbe.MainAsync(arguments));
        yield return HiddenCommand.Create(
            SettingsUpgrade.CommandName, "a step of the package's upgrade",
            (arguments, _) => CommandRunner.Run(() => Task.FromResult(SettingsUpgrade.Run(arguments.Single()))));
        yield return HiddenCommand.Create(
            SettingsUpgrade.SafeDefaultsName, "a step of the package's upgrade",
            (arguments, _) => CommandRunner.Run(() => SettingsUpgrade.TakeSafeDefaultsAsync(arguments.Single())));
        yield return HiddenCommand.Create(
            SettingsUpgrade.CheckName, "a step of the package's upgrade",
            (arguments, _) => CommandRunner.Run(() => Task.FromResult(SettingsUpgrade.Check(arguments.Single()))));
    }
}
