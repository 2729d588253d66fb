using System.CommandLine;
using System.CommandLine.Help;
using AkkaHa.Lab.Canary;
using AkkaHa.Lab.Machines;
using AkkaHa.Operator;

namespace AkkaHa.Lab;

/// <summary>The entry point of <c>akkaha lab</c> and of a running lab's helper processes.</summary>
internal static class LabProgram
{
    public const string EmulatedWatchdogName = "emulated-watchdog";
    public const string PlugsName = "smart-plugs";
    public const string PowerControllerName = "power-controller";
    public const string RedfishName = "redfish-bmcs";

    public const string PowerClientName = "power-client";

    public static Task<int> Run(string[] args)
    {
        PrecompiledCode.Load();
        // 'akkaha node run' starts guests by this name. They skip the parser, which would delay each failover.
        return args is ["embedded-guest", "--", .. var guest]
            ? EmbeddedGuest.RunAsync(guest, SystemClock.Instance)
            : RunCommand(args);
    }

    private static Task<int> RunCommand(string[] args)
    {
        // An interrupted lab must shut down first, which takes longer than the default of 2 s.
        var invocation = new InvocationConfiguration { ProcessTerminationTimeout = TimeSpan.FromMinutes(1) };
        if (Processes().FirstOrDefault(c => c.Name == args.FirstOrDefault()) is { } process)
            return process.Parse(args[1..]).InvokeAsync(invocation);
        Terminal.Adapt();
        var lab = LabCommand.Create();
        lab.Options.Add(new HelpOption());
        return new Command("akkaha") { lab }.Parse([lab.Name, .. args]).InvokeAsync(invocation);
    }

    private static IEnumerable<Command> Processes()
    {
        yield return HiddenCommand.Create(
            EmulatedWatchdogName, "the watchdogs of a lab's machines",
            (arguments, stop) => EmulatedWatchdogServer.RunAsync(arguments, SystemClock.Instance, stop));
        yield return HiddenCommand.Create(
            PowerControllerName, "the lab's power controller",
            (arguments, stop) => PowerControllerServer.RunAsync(arguments, SystemClock.Instance, stop));
        yield return HiddenCommand.Create(
            RedfishName, "the Redfish services of a lab's machines",
            (arguments, stop) => RedfishSimulator.RunAsync(arguments[0], SystemClock.Instance, stop));
        yield return HiddenCommand.Create(
            PlugsName, "the smart plugs of a lab's machines",
            (arguments, stop) => PlugSimulator.RunAsync(arguments[0], SystemClock.Instance, stop));
        yield return HiddenCommand.Create(
            PowerClientName, "a client of the lab's power controller",
            (arguments, _) => PowerControllerClient.RunAsync(arguments, SystemClock.Instance));
    }
}
