using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary>
/// The .NET program installed next to the native one. It has the same commands, and also runs nodes, labs and
/// simulations.
/// </summary>
internal static class DotNetProgram
{
    private static string File => Path.Combine(AppContext.BaseDirectory, "akkaha-node");

    /// <summary>Whether only the .NET program can run this command line.</summary>
    public static bool Has(string[] args) => args is ["node", "run", ..]
        || CompanionProgram.Of(args) is not null
        || HiddenCommands.All().Any(c => c.Name == args.FirstOrDefault());

    /// <summary>
    /// Replaces this process with it, so that it gets the signals and sets the exit code. Returns only on failure.
    /// </summary>
    public static int Become(string[] args)
    {
        var problem = ProcessImage.Replace(File, args, Variables());
        Console.Error.WriteLine($"Cannot start {File}, the .NET part of AkkaHa: {problem}. Reinstall AkkaHa.");
        return ExitCodes.Failed;
    }

    /// <summary>Runs it as a child that shares this process's terminal, and returns its exit code.</summary>
    public static Task<int> RunAsync(params string[] args) => TerminalTool.RunAsync(File, args, Variables());

    // Packages bundle their own .NET runtime.
    private static Dictionary<string, string> Variables()
    {
        var runtime = Path.Combine(AppContext.BaseDirectory, "dotnet");
        return Directory.Exists(runtime) ? new() { ["DOTNET_ROOT"] = runtime } : [];
    }
}
