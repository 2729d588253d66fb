using System.CommandLine;
using System.CommandLine.Invocation;
using AkkaHa.Cli.Assess;
using AkkaHa.Cli.Commands.Cluster;
using AkkaHa.Cli.Commands.Doctor;
using AkkaHa.Cli.Commands.Drills;
using AkkaHa.Cli.Commands.Guests;
using AkkaHa.Cli.Commands.Host;
using AkkaHa.Cli.Commands.Pacemaker;
using AkkaHa.Cli.Commands.Placement;
using AkkaHa.Cli.Commands.Proxmox;
using AkkaHa.Cli.Setup;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary>All commands of <c>akkaha</c>, the same in the .NET program and in the native one.</summary>
internal static class CommandLine
{
    // An interrupted command cleans up first.
    private static readonly TimeSpan CleanupTimeout = TimeSpan.FromMinutes(1);

    /// <summary>For the daemon's helper processes, which a signal must not end while they block.</summary>
    public static InvocationConfiguration Invocation { get; } = new()
    {
        ProcessTerminationTimeout = CleanupTimeout,
        EnableDefaultExceptionHandler = false,
    };

    // At host shutdown the daemon first handles its guests. This covers HostShutdown.Limit plus a clean leave.
    private static readonly TimeSpan DaemonStopTimeout = TimeSpan.FromMinutes(21);

    public static Task<int> Run(string[] args, Func<FileInfo, CancellationToken, Task<int>> runNode)
    {
        Terminal.Adapt();
        var root = Root(runNode);
        return CommandRunner.Run(async () =>
        {
            // Only now, because the help and the parser's errors would ask the cluster too.
            if (args is [var directive, var line] && directive.StartsWith("[suggest", StringComparison.Ordinal))
                NameCompletion.AddTo(root, line);
            var parsed = root.Parse(ProxmoxSyntax.Translate(args));
            // A command group without a subcommand prints its help instead of a usage error.
            var isBareGroup = parsed.UnmatchedTokens.Count == 0 && parsed.CommandResult.Command.Subcommands.Count > 0;
            if (parsed.Action is not ParseErrorAction || isBareGroup)
            {
                var isNodeRun = parsed.CommandResult.Command is { Name: "run" } command
                    && command.Parents.Any(parent => parent.Name == "node");
                return await Interruption.RunAsync(parsed, isNodeRun ? DaemonStopTimeout : CleanupTimeout)
                    .ConfigureAwait(false);
            }

            await Console.Error.WriteLineAsync(UsageError.Of(parsed)).ConfigureAwait(false);
            return ExitCodes.Failed;
        });
    }

    public static RootCommand Root(Func<FileInfo, CancellationToken, Task<int>> runNode)
    {
        var root = new RootCommand(
            "AkkaHa restarts virtual machines when nodes fail, and never runs one twice.\n"
            + "It also accepts Proxmox's ha-manager and pvecm commands.\n"
            + "Every node serves a web page: https://NODE:4480/")
        {
            AssessCommand.Create(),
            SetupCommand.Create(config => NodeCommand.Check(config, isOfSetup: true)),
            NodeCommand.Create(runNode),
            DoctorCommand.Create(),
            ConfigCommand.Create(),
            DrillCommand.Create(),
            StatusCommand.Create(),
            ProblemsCommand.Create(),
            AlertsCommand.Create(),
            EventsCommand.Create(),
            ResourceCommands.Create(),
            GroupCommands.Create(),
            AffinityCommands.Create(),
            PlacementCommands.ExplainCommand(),
            PlacementCommands.PlanCommand(),
            AddCommand.Create(),
            ImportCommand.Create(),
            ResourceCommands.Start(),
            ResourceCommands.Stop(),
            ResourceCommands.Restart(),
            ResourceCommands.Set(),
            PreferCommand.Create(),
            ResourceCommands.Remove(),
            ResourceCommands.Clear(),
            ConsoleCommand.Create(),
            FenceCommand.Create(),
            GuardCommand.Create(),
            ProxmoxCommand.Create(),
            PacemakerCommand.Create(),
            StorageCommand.Create(),
            MoveCommands.Migrate(),
            MoveCommands.Relocate(),
            MaintenanceCommands.Maintenance(),
            RollingCommand.Create(),
            RebalanceCommand.Create(),
            MaintenanceCommands.Policy(),
            MaintenanceCommands.Disarm(),
            MaintenanceCommands.Arm(),
            MaintenanceCommands.Thaw(),
            ClusterCommand.Create(),
            QuorumCommands.Quorum(),
            QuorumCommands.Voter(),
            StateCommand.Create(),
            CertificateCommand.Create(),
            ApiCommand.Create(),
            CompanionProgram.Lab.Create(),
            CompanionProgram.Simulation.Create(),
        };
        root.Add(CompletionCommand.Create());
        root.Add(ShellCommand.Create(root));
        root.Add(ManualPageCommand.Create(root));
        Examples.AddTo(root);
        return root;
    }
}
