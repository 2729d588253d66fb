using System.CommandLine;
using System.Runtime.InteropServices;
using AkkaHa.Devices.Processes;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary>A command that is a program of its own, in a folder beside <c>akkaha</c>: what runs on nodes holds nothing of it.</summary>
/// <param name="Name">The command.</param>
/// <param name="Program">The program, seen from the folder of <c>akkaha</c>.</param>
/// <param name="Description">For the list of commands.</param>
internal sealed record OwnProgram(string Name, string Program, string Description)
{
    public static OwnProgram Lab { get; } = new(
        "lab", "lab/AkkaHa.Lab",
        "Run a test cluster on this machine. It uses real processes, TCP, VMs and fence devices.");

    public static OwnProgram Simulation { get; } =
        new(
            "simulate", "simulation/AkkaHa.Simulation",
            "Simulate clusters under seeded faults in virtual time. Checks the safety rules after every event.");

    private string File => Path.Combine(AppContext.BaseDirectory, Program);

    /// <summary>The program that a command line asks for, and what it gets; null where it is another command.</summary>
    public static (OwnProgram Program, string[] Arguments)? Of(string[] args) => args switch
    {
        ["lab", .. var rest] => (Lab, rest),
        ["simulate", .. var rest] => (Simulation, rest),
        // Scripts switch a lab's machines by it.
        ["power-client", ..] => (Lab, args),
        _ => null,
    };

    /// <summary>For the list of commands.</summary>
    public Command Create() => new(Name, Description);

    /// <summary>The command line that starts it beside this process; null where this installation does not have it.</summary>
    public IReadOnlyList<string>? CommandLine(params IEnumerable<string> arguments) =>
        System.IO.File.Exists(File) ? [.. SelfCommand.Beside(Program), .. arguments] : null;

    /// <summary>Puts it in the place of this process: signals and exit code are its own.</summary>
    /// <returns>Only if that fails.</returns>
    public int Become(string[] arguments)
    {
        // Its starter looks for .NET there; this process knows where it runs.
        var dotnet = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", ".."));
        var problem = ProcessImage.Replace(File, arguments, new Dictionary<string, string> { ["DOTNET_ROOT"] = dotnet });
        Console.Error.WriteLine($"{File} cannot be started: {problem}");
        return ExitCodes.Failed;
    }
}
