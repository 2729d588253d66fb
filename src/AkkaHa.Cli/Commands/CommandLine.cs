using System.CommandLine;
using System.CommandLine.Invocation;
using AkkaHa.Cli.Setup;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary>All commands of <c>akkaha</c>, the same in the .NET program and in the native one.</summary>
internal static class CommandLine
{
    /// <summary>What is told to stop puts things back first: a node leaves its cluster. The default of 2 s would cut that off.</summary>
    public static InvocationConfiguration Invocation { get; } = new()
    {
        ProcessTerminationTimeout = TimeSpan.FromMinutes(1),
        EnableDefaultExceptionHandler = false,
    };

    // A daemon whose host is shut down sees to its guests first: HostShutdown.Limit, and what a clean leave takes.
    private static readonly TimeSpan NodePatience = TimeSpan.FromMinutes(13);

    /// <summary>Carries out what somebody typed.</summary>
    /// <param name="args">What was typed.</param>
    /// <param name="runNode">The node's daemon.</param>
    /// <returns>The exit code.</returns>
    public static Task<int> Run(string[] args, Func<FileInfo, CancellationToken, Task<int>> runNode)
    {
        Terminal.Adapt();
        var root = Root(runNode);
        return CommandRunner.Run(async () =>
        {
            var parsed = root.Parse(ProxmoxWords.Translate(args));
            // Who has typed a group of commands alone wants to see them.
            if (parsed.Action is not ParseErrorAction || (parsed.UnmatchedTokens.Count == 0 && parsed.CommandResult.Command.Subcommands.Count > 0))
            {
                if (parsed.CommandResult.Command is { Name: "run" } command && command.Parents.Any(parent => parent.Name == "node"))
                    Invocation.ProcessTerminationTimeout = NodePatience;
                return await parsed.InvokeAsync(Invocation).ConfigureAwait(false);
            }

            await Console.Error.WriteLineAsync(UsageError.Of(parsed)).ConfigureAwait(false);
            return ExitCodes.Failed;
        });
    }

    /// <summary>The commands.</summary>
    /// <param name="runNode">The node's daemon.</param>
    public static RootCommand Root(Func<FileInfo, CancellationToken, Task<int>> runNode)
    {
        var root = new RootCommand(
            "AkkaHa restarts virtual machines when nodes fail, and never runs one twice.\n"
            + "It also accepts Proxmox's ha-manager and pvecm commands.\n"
            + "Every node serves a web page: https://NODE:4480/")
        {
            SetupCommand.Create(NodeCommand.Check),
            NodeCommand.Create(runNode),
            DoctorCommand.Create(),
            ConfigCommand.Create(),
            DrillCommand.Create(),
            StatusCommand.Create(),
            EventsCommand.Create(),
            ResourceCommands.Create(),
            GroupCommands.Create(),
            AffinityCommands.Create(),
            PlacementCommands.ExplainCommand(),
            PlacementCommands.PlanCommand(),
            AddCommand.Create(),
            ImportCommand.Create(),
            ResourceCommands.Set(),
            PreferCommand.Create(),
            ResourceCommands.Remove(),
            ResourceCommands.Clear(),
            ConsoleCommand.Create(),
            FenceCommand.Create(),
            GuardCommand.Create(),
            ProxmoxCommand.Create(),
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
            QuorumCommands.Cluster(),
            QuorumCommands.Quorum(),
            QuorumCommands.Voter(),
            StateCommand.Create(),
            CertificateCommand.Create(),
            ApiCommand.Create(),
            OwnProgram.Lab.Create(),
            OwnProgram.Simulation.Create(),
        };
        root.Add(CompletionCommand.Create());
        root.Add(ShellCommand.Create(root));
        root.Add(ManualPageCommand.Create(root));
        Examples.AddTo(root);
        return root;
    }
}
