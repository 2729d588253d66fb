using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Host.Rehearsals;

/// <summary>
/// A shell that runs a rehearsal's undo script once the daemon stops feeding it. So a rehearsal ends in the same way
/// whether the daemon finishes, crashes or hangs. After a power cut, the next daemon runs the script.
/// </summary>
internal sealed class Janitor : IDisposable
{
    public const string ScriptSuffix = ".undo";

    // The lock makes it wait for a command of a crashed daemon, which may yet create something.
    private const string Program = """
        while [ -n "$(timeout 10 head -c1)" ]; do :; done
        exec flock --close "${1%/*}" sh "$1"
        """;

    private readonly ChildProcess _shell;

    public Janitor(string script)
    {
        _shell = ChildProcess.Start(new("sh", ["-c", Program, "akkaha-janitor", script]) { Input = ChildStream.Pipe });
        GuestGroup.Enter("commands", _shell.Process.Id);
    }

    public Task Finished => _shell.Process.Exited;

    /// <summary>Runs the scripts that an earlier rehearsal has left in a directory.</summary>
    public static Task FinishAll(string directory) => Task.WhenAll(
        (Directory.Exists(directory) ? Directory.GetFiles(directory, "*" + ScriptSuffix) : []).Select(script =>
        {
            // A damaged script could delete anything.
            if (BestEffort.Read(() => CheckedFile.ReadBytes(script)) is null)
                return Task.CompletedTask;
            using var janitor = new Janitor(script);
            return janitor.Finished;
        }));

    /// <summary>Wraps a command, so that the script does not run before it has ended.</summary>
    public static ToolCommand Awaited(ToolCommand command, string script) => command with
    {
        Program = "flock",
        Arguments =
        [
            "--shared", "--close", Path.GetDirectoryName(script)!,
            ToolPath.Require(command.Program), .. command.Arguments,
        ],
    };

    /// <exception cref="IOException">The janitor has exited.</exception>
    public void Feed() => _shell.Input!.WriteByte((byte)'.');

    /// <summary>Starts the script.</summary>
    public void Dispose() => _shell.Dispose();
}
