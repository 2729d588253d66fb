using System.Reflection;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>The command that runs this program again, for its hidden subcommands.</summary>
internal static class SelfCommand
{
    /// <summary>Program and leading arguments: the executable itself, or <c>dotnet</c> with the entry assembly.</summary>
    public static IReadOnlyList<string> Current()
    {
        var program = Environment.ProcessPath
            ?? throw new InvalidOperationException("The path of the running program is not known.");
        var entry = Assembly.GetEntryAssembly()?.Location;
        return Path.GetFileNameWithoutExtension(program) == "dotnet" && !string.IsNullOrEmpty(entry)
            ? [program, entry]
            : [program];
    }

    /// <summary>The native program of an installed AkkaHa, which starts in milliseconds; null elsewhere.</summary>
    public static string? Native { get; } = File.Exists(Path.Combine(AppContext.BaseDirectory, "akkaha-node"))
        ? Path.Combine(AppContext.BaseDirectory, "akkaha")
        : null;

    /// <summary>Another of AkkaHa's programs, run in the way this one is.</summary>
    /// <param name="program">Its path without an extension, relative to this program's directory.</param>
    public static IReadOnlyList<string> Beside(string program)
    {
        var path = Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, program));
        return Current() is [var dotnet, _] ? [dotnet, path + ".dll"] : [path];
    }
}
