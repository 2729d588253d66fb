using AkkaHa.Devices.Processes;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary>The .NET program beside the native one: it has the same commands, and runs nodes, labs and simulations.</summary>
internal static class DotNetProgram
{
    private static string File => Path.Combine(AppContext.BaseDirectory, "akkaha-node");

    /// <summary>Whether it alone can do what is asked for.</summary>
    public static bool Has(string[] args) => args is ["node", "run", ..] || OwnProgram.Of(args) is not null || HiddenCommands.All().Any(c => c.Name == args.FirstOrDefault());

    /// <summary>Puts it in the place of this process: signals and exit code are its own.</summary>
    /// <returns>Only if that fails.</returns>
    public static int Become(string[] args)
    {
        var problem = ProcessImage.Replace(File, args, Variables());
        Console.Error.WriteLine($"Cannot start {File}, the .NET part of AkkaHa: {problem}. Reinstall AkkaHa.");
        return ExitCodes.Failed;
    }

    /// <summary>Runs it as a child that shares this process's terminal, and returns its exit code.</summary>
    public static Task<int> RunAsync(params string[] args) => TerminalTool.RunAsync(File, args, Variables());

    // A package brings its own runtime along.
    private static Dictionary<string, string> Variables()
    {
        var runtime = Path.Combine(AppContext.BaseDirectory, "dotnet");
        return Directory.Exists(runtime) ? new() { ["DOTNET_ROOT"] = runtime } : [];
    }
}
