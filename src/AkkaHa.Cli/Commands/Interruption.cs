using System.CommandLine;
using System.Runtime.InteropServices;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary>
/// Runs a command until it ends or is interrupted. The parser's own handler cannot end a command that blocks before
/// its first <c>await</c>, and crashes at the second signal.
/// </summary>
internal static class Interruption
{
    private const int InterruptExitCode = 130;
    private const int TerminateExitCode = 143;

    // A command that has not reached an await by then is not going to see the cancellation.
    private static readonly TimeSpan BlockedTimeout = TimeSpan.FromSeconds(2);

    private static readonly InvocationConfiguration Invocation = new()
    {
        ProcessTerminationTimeout = null,
        EnableDefaultExceptionHandler = false,
    };

    /// <param name="command">The command.</param>
    /// <param name="cleanupTimeout">How long it may take after a signal.</param>
    public static async Task<int> RunAsync(ParseResult command, TimeSpan cleanupTimeout)
    {
        using var stop = new CancellationTokenSource();
        var signalled = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        PosixSignalRegistration On(PosixSignal signal, int code) => PosixSignalRegistration.Create(signal, context =>
        {
            context.Cancel = true;
            signalled.TrySetResult(code);
        });
        using var interrupt = On(PosixSignal.SIGINT, InterruptExitCode);
        using var terminate = On(PosixSignal.SIGTERM, TerminateExitCode);
        var isBlocked = true;
        _ = EndAfterSignal();
        var running = command.InvokeAsync(Invocation, stop.Token);
        Volatile.Write(ref isBlocked, false);
        return await running.ConfigureAwait(false);

        async Task EndAfterSignal()
        {
            var exitCode = await signalled.Task.ConfigureAwait(false);
            _ = stop.CancelAsync();
            await Task.Delay(BlockedTimeout, SystemClock.Instance).ConfigureAwait(false);
            if (!Volatile.Read(ref isBlocked))
                await Task.Delay(cleanupTimeout, SystemClock.Instance).ConfigureAwait(false);
            Environment.Exit(exitCode);
        }
    }
}
