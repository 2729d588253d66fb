using System.Text;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Processes;

/// <summary>One run of a tool.</summary>
/// <param name="Program">Program name or path.</param>
/// <param name="Arguments">Its arguments. All users can read them, so they must hold no secret.</param>
/// <param name="Timeout">After this the tool is killed with everything it started.</param>
public sealed record ToolCommand(string Program, IReadOnlyList<string> Arguments, TimeSpan Timeout)
{
    /// <summary>Its standard input. Use this for secrets.</summary>
    public string Input { get; init; } = "";

    /// <summary>Variables to set, or to remove if null.</summary>
    public IReadOnlyDictionary<string, string?> Environment { get; init; } = new Dictionary<string, string?>();

    /// <summary>Its working directory.</summary>
    public string? WorkingDirectory { get; init; }

    /// <summary>The longest standard output that is accepted, in bytes. A longer one fails the call.</summary>
    public int OutputLimitBytes { get; init; } = 16 * 1024 * 1024;

    /// <summary>
    /// Whether standard output only serves messages, as that of a user's script does. It may then have any length, and
    /// is shortened like standard error.
    /// </summary>
    public bool IsOutputLog { get; init; }

    /// <summary>Selects the descendants that survive when the tool is killed.</summary>
    internal Predicate<ProcessStat>? Spares { get; init; }
}

/// <summary>The result of running a tool.</summary>
/// <param name="Exit">How the process ended.</param>
/// <param name="TimedOut">Whether it was killed for taking too long.</param>
/// <param name="Output">All that it wrote to standard output; empty if that exceeded the limit.</param>
/// <param name="Error">Standard error. Above 64 KiB, a line that says so replaces the middle.</param>
/// <param name="Elapsed">How long it took.</param>
public sealed record ToolResult(ProcessExit Exit, bool TimedOut, string Output, string Error, TimeSpan Elapsed)
{
    /// <summary>
    /// The process, if it survived being killed: it is blocked in the kernel, probably on a hung storage.
    /// </summary>
    public WatchedProcess? LeftBehind { get; init; }

    /// <summary>Whether standard output exceeded <see cref="ToolCommand.OutputLimitBytes"/>.</summary>
    public bool IsOutputTooLong { get; init; }

    /// <summary>Whether it exited with code 0 before the timeout, and its output is whole.</summary>
    public bool Succeeded => !TimedOut && !IsOutputTooLong && Exit.Code == 0;

    /// <summary>The last line of standard error, or else of standard output, for error messages.</summary>
    public string LastWords =>
        Error.Split('\n').LastOrDefault(line => line.Trim().Length > 0)?.Trim()
        ?? Output.Split('\n').LastOrDefault(line => line.Trim().Length > 0)?.Trim()
        ?? "";
}

/// <summary>Runs tools with limits on time and output. A tool is killed together with its descendants.</summary>
public interface IToolRunner
{
    /// <summary>Runs a tool until it exits or times out.</summary>
    /// <exception cref="ToolMissingException">It is not installed.</exception>
    /// <exception cref="OperationCanceledException">The caller cancelled; the tool is killed.</exception>
    Task<ToolResult> RunAsync(ToolCommand command, CancellationToken cancellationToken = default);
}

/// <inheritdoc />
public sealed class ToolRunner(TimeProvider time) : IToolRunner
{
    // A killed process can hang in the kernel on a dead storage. The caller must not wait for it.
    private static readonly TimeSpan DeathWait = TimeSpan.FromSeconds(2);

    // A tool may leave a process behind that keeps the pipes open. Only that process's output depends on this wait.
    private static readonly TimeSpan DrainWait = TimeSpan.FromMilliseconds(500);

    private const int LogLimitBytes = 64 * 1024;

    /// <inheritdoc />
    public async Task<ToolResult> RunAsync(ToolCommand command, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var started = time.GetTimestamp();
        using var child = ChildProcess.Start(new ChildOptions(command.Program, command.Arguments)
        {
            Environment = command.Environment,
            WorkingDirectory = command.WorkingDirectory,
            Input = command.Input.Length > 0 ? ChildStream.Pipe : ChildStream.Null,
            Output = ChildStream.Pipe,
            Error = ChildStream.Pipe,
        });
        using var reading = new CancellationTokenSource();
        var logLimit = Math.Min(command.OutputLimitBytes, LogLimitBytes);
        var output = new PipeCapture(child.Output!, command.IsOutputLog ? logLimit : command.OutputLimitBytes);
        var error = new PipeCapture(child.Error!, logLimit);
        var pumping = Task.WhenAll(
            WriteInputAsync(child, command.Input, reading.Token),
            output.ReadAsync(reading.Token),
            error.ReadAsync(reading.Token));

        var timedOut = false;
        try
        {
            timedOut = !await child.Process.Exited.IsCompletedWithinAsync(command.Timeout, time, cancellationToken)
                .ConfigureAwait(false);
        }
        finally
        {
            if (!child.Process.HasExited)
            {
                child.KillTree(command.Spares);
                await child.Process.Exited.IsCompletedWithinAsync(DeathWait, time, CancellationToken.None).ConfigureAwait(false);
            }
            await pumping.IsCompletedWithinAsync(DrainWait, time, CancellationToken.None).ConfigureAwait(false);
            await reading.CancelAsync().ConfigureAwait(false);
            await pumping.ConfigureAwait(false);
        }
        var exit = child.Process.HasExited ? await child.Process.Exited.ConfigureAwait(false) : ProcessExit.Unknown;
        var result = new ToolResult(exit, timedOut, output.Text, error.Text, time.GetElapsedTime(started))
        {
            LeftBehind = child.Process.HasExited ? null : child.Process,
        };
        if (output.IsWhole || command.IsOutputLog)
            return result;
        var cause = FormattableString.Invariant(
            $"{command.Program} printed more than {command.OutputLimitBytes} bytes, so its output was discarded\n");
        return result with { IsOutputTooLong = true, Output = "", Error = $"{result.Error}\n{cause}".TrimStart() };
    }

    private static async Task WriteInputAsync(ChildProcess child, string input, CancellationToken cancellationToken)
    {
        if (child.Input is not { } stream)
            return;
        try
        {
            await stream.WriteAsync(Encoding.UTF8.GetBytes(input), cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The tool did not read all its input. Its exit code shows whether that is an error.
        }
        finally
        {
            await stream.DisposeAsync().ConfigureAwait(false);
        }
    }
}
