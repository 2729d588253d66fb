using System.CommandLine;
using System.Runtime.InteropServices;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary>
/// A command that is a separate program, so that the daemon contains none of its code. <paramref name="Program"/> is
/// its path relative to the directory of <c>akkaha</c>.
/// </summary>
internal sealed record CompanionProgram(string Name, string Program, string Description)
{
    public static CompanionProgram Lab { get; } = new(
        "lab", "lab/AkkaHa.Lab",
        "Run a test cluster on this machine. It uses real processes, TCP, VMs and fence devices.");

    public static CompanionProgram Simulation { get; } =
        new(
            "simulate", "simulation/AkkaHa.Simulation",
            "Simulate clusters under seeded faults in virtual time. Checks the safety rules after every event.");

    private string File => Path.Combine(AppContext.BaseDirectory, Program);

    /// <summary>The program that a command line selects, with its arguments; null for other commands.</summary>
    public static (CompanionProgram Program, string[] Arguments)? Of(string[] args) => args switch
    {
        ["lab", .. var rest] => (Lab, rest),
        ["simulate", .. var rest] => (Simulation, rest),
        // Scripts use it to power a lab's machines on and off.
        ["power-client", ..] => (Lab, args),
        _ => null,
    };

    /// <summary>A placeholder that lists the command in the help.</summary>
    public Command Create() => new(Name, Description);

    /// <summary>The command line that starts it as another process; null if it is not installed.</summary>
    public IReadOnlyList<string>? CommandLine(params IEnumerable<string> arguments) =>
        System.IO.File.Exists(File) ? [.. SelfCommand.Beside(Program), .. arguments] : null;

    /// <summary>
    /// Replaces this process with it, so that it gets the signals and sets the exit code. Returns only on failure.
    /// </summary>
    public int Become(string[] arguments)
    {
        // Its app host finds .NET through DOTNET_ROOT, so point that at the runtime of this process.
        var dotnet = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", ".."));
        var problem = ProcessImage.Replace(File, arguments, new Dictionary<string, string> { ["DOTNET_ROOT"] = dotnet });
        Console.Error.WriteLine($"{File} cannot be started: {problem}");
        return ExitCodes.Failed;
    }
}
