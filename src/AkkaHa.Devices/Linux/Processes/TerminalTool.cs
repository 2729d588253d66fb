using System.Diagnostics;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>
/// Runs a tool that may prompt at the terminal, as <c>ssh</c> does for a password. Other tools run in their own
/// sessions, without a terminal.
/// </summary>
internal static class TerminalTool
{
    /// <summary>Its exit code and standard output.</summary>
    public static async Task<(int ExitCode, string Output)> OutputAsync(
        string program, IEnumerable<string> arguments, CancellationToken cancellationToken)
    {
        using var tool = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })
            ?? throw new InvalidOperationException($"{program} could not be started.");
        var output = await tool.StandardOutput.ReadToEndAsync(cancellationToken).ConfigureAwait(false);
        await tool.WaitForExitAsync(cancellationToken).ConfigureAwait(false);
        return (tool.ExitCode, output);
    }

    /// <summary>Runs it with this process's input and output, and returns its exit code.</summary>
    public static async Task<int> RunAsync(
        string program, IEnumerable<string> arguments, IReadOnlyDictionary<string, string> environment,
        CancellationToken cancellationToken = default)
    {
        var start = new ProcessStartInfo(program, arguments);
        foreach (var (name, value) in environment)
            start.Environment[name] = value;
        using var tool = Process.Start(start) ?? throw new InvalidOperationException($"{program} could not be started.");
        await tool.WaitForExitAsync(cancellationToken).ConfigureAwait(false);
        return tool.ExitCode;
    }
}
