using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Tests.Storage.Contract;
using AkkaHa.Lab.Canary;
using AkkaHa.Lab.Machines;

namespace AkkaHa.Devices.Tests;

/// <summary>Provides the hidden subcommands of <c>akkaha</c>, for tests that need those processes.</summary>
public static class Program
{
    public static Task<int> Main(string[] args) => args switch
    {
        ["embedded-guest", .. var rest] => EmbeddedGuest.RunAsync(rest, Real.Time),
        ["power-controller", .. var rest] => PowerControllerServer.RunAsync(rest, Real.Time),
        ["power-client", .. var rest] => PowerControllerClient.RunAsync(rest, Real.Time),
        ["watchdog-feeder", .. var rest] => WatchdogFeeder.RunAsync(rest),
        [Fencing.Watchdog.BoardProgram.Command, var fault] => Fencing.Watchdog.BoardProgram.RunAsync(fault),
        [Storage.RootSquashTests.Command, var share] => Storage.RootSquashTests.UseShareAsync(share),
        [StorageClientProgram.Command, var kind, var lab, var host] =>
            StorageClientProgram.RunAsync(kind, lab, int.Parse(host)),
        [PathProbe.CommandName, "--", .. var request] => PathProbe.MainAsync(request),
        ["look-without-files"] => Linux.Processes.FileShortageTests.LookAsync(),
        ["link-monitor", .. var rest] => Linux.Network.LinkMonitorProgram.RunAsync(rest),
        _ => Task.FromResult(64),
    };

    /// <summary>The command line that runs a sub-command in a process of its own.</summary>
    public static string[] Command(string name) => [Environment.ProcessPath is { } path && Path.GetFileName(path) == "dotnet" ? path : "dotnet", typeof(Program).Assembly.Location, name];
}
