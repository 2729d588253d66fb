using AkkaHa.Cli.Commands;
using AkkaHa.Cli.Daemon;
using AkkaHa.Operator;

PrecompiledCode.Load();

// The daemon waits for the feeder to start, so hidden commands skip building the full command tree.
if (HiddenCommands.All().FirstOrDefault(c => c.Name == args.FirstOrDefault()) is { } hidden)
    return await CommandRunner.Run(() => hidden.Parse(args[1..]).InvokeAsync(CommandLine.Invocation)).ConfigureAwait(false);
return CompanionProgram.Of(args) is { } own
    ? own.Program.Become(own.Arguments)
    : await CommandLine.Run(args, NodeRun.Run).ConfigureAwait(false);
