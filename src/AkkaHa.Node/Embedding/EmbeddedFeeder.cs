using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Node.Embedding;

/// <summary>
/// The watchdog feeder of an embedded node. It must be a process that outlives the node, and the packages contain no
/// program. So it is the embedding program, which <see cref="StartupHook"/> takes over before its <c>Main</c>.
/// </summary>
internal static class EmbeddedFeeder
{
    private const string HookVariable = "DOTNET_STARTUP_HOOKS";

    // As in the daemon's feeder, so that a process list tells it from the node.
    private const string Label = "watchdog-feeder";

    /// <summary>Null if .NET would skip the hook, and so run a second copy of the program.</summary>
    public static IReadOnlyList<string>? Command =>
        RuntimeFeature.IsDynamicCodeSupported && !AreHooksDisabled ? [.. SelfCommand.Current(), Label] : null;

    public static IReadOnlyDictionary<string, string?> Variables { get; } = new Dictionary<string, string?>
    {
        [HookVariable] = typeof(StartupHook).Assembly.GetName().Name,
        // The program's profiler could stall the feeder, and its server GC would reserve a heap for each core.
        ["DOTNET_EnableDiagnostics"] = "0",
        ["DOTNET_gcServer"] = "0",
    };

    private static bool AreHooksDisabled =>
        AppContext.TryGetSwitch("System.StartupHookProvider.IsSupported", out var isSupported) && !isSupported;

    /// <summary>Feeds until the watchdog is disarmed, and returns the exit code.</summary>
    public static int Run()
    {
        Environment.SetEnvironmentVariable(HookVariable, null);
        // A signal that is sent to the program by name reaches the feeder too, whose exit would reset the host.
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal => signal.Cancel = true);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal => signal.Cancel = true);
        string[] arguments = [.. Environment.GetCommandLineArgs().SkipWhile(word => word != Label).Skip(1)];
        return WatchdogFeeder.RunAsync(arguments).GetAwaiter().GetResult();
    }
}
