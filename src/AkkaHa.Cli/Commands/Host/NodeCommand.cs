using System.CommandLine;
using System.Runtime.CompilerServices;
using AkkaHa.Cli.Commands.Cluster;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Processes;
using AkkaHa.Node;
using AkkaHa.Node.Checks;
using AkkaHa.Node.Settings;
using AkkaHa.Node.State;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands.Host;

/// <summary><c>akkaha node</c>: runs the daemon, checks its configuration, and manages nodes.</summary>
internal static class NodeCommand
{
    public static Command Create(Func<FileInfo, CancellationToken, Task<int>> runNode)
    {
        var config = new Option<FileInfo>("--config")
        {
            Description = "The node's configuration file.",
            Required = true,
        };
        const string RunDescription = "Run the node daemon in the foreground. Guests keep running when it stops.";
        var run = new Command("run", RunDescription) { config };
        run.SetAction((parsed, stop) => CommandRunner.Run(() => runNode(parsed.GetValue(config)!, stop)));
        var checkConfig = ConfigOption.Create();
        const string CheckDescription =
            "Validate a node's configuration against this host, its storages and its fence devices.";
        var check = new Command("check", CheckDescription) { checkConfig };
        check.SetAction((parsed, _) => CommandRunner.Run(() => Check(parsed.GetValue(checkConfig)!)));
        const string Description = "Run, check, add, remove or replace a node. Also announces reboots and shutdowns.";
        return new Command("node", Description)
        {
            run, check, MaintenanceCommands.Leave(), MaintenanceCommands.Stay(), MaintenanceCommands.Release(),
            MaintenanceCommands.Replace(), MembershipCommands.Add(), MembershipCommands.Remove(),
        };
    }

    public static async Task<int> Check(FileInfo config, bool isOfSetup = false)
    {
        var settings = SettingsReader.ReadFile(config.FullName);
        // Reading the journal needs an actor system, and so the .NET program. It runs as a child, because 'setup'
        // continues afterwards.
        if (!RuntimeFeature.IsDynamicCodeSupported && File.Exists(StateStore.JournalIn(settings.DataDirectory)))
            return await DotNetProgram.RunAsync("node", "check", "--config", config.FullName).ConfigureAwait(false);
        var time = SystemClock.Instance;
        var tools = new ToolRunner(time);
        var check = new NodeCheck(settings, new DeviceFactory(time, tools), tools, time);
        var problems = await check.ProblemsAsync().ConfigureAwait(false);
        // The switch that ends the setup brings the watchdog, and 'doctor' reports any gap that is left after it.
        if (isOfSetup && settings.DefaultDriver.Setup is IClusterPlatform { HasOwnHaGuests: true })
            problems = [.. problems.Except([check.Fencing() ?? ""])];
        foreach (var problem in settings.Warnings.Concat(problems).Union(check.CertificateWarnings()))
            await Console.Error.WriteLineAsync(problem).ConfigureAwait(false);
        if (problems.Count > 0)
            return ExitCodes.Failed;
        await Console.Out.WriteLineAsync(
            $"{config.FullName}: node {settings.Node} of {string.Join(", ", settings.Nodes.Keys)}; nothing is wrong with it")
            .ConfigureAwait(false);
        return ExitCodes.Ok;
    }
}
