using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Storage;

/// <summary>
/// Runs <see cref="PathAccess"/> where a hang blocks nothing else. An installed AkkaHa uses a process of its native
/// program, so that the daemon can still exit. A program that embeds it has none, and uses a thread. No new probe
/// starts while one still hangs.
/// </summary>
internal sealed class PathProbe(string path, IToolRunner tools, TimeProvider time)
{
    public const string CommandName = "storage-probe";

    private const string Good = "good";
    private const string Failed = "failed ";

    private WatchedProcess? _hanging;
    private (string Mount, DeviceThread Thread)? _thread;

    /// <summary>The program and its leading arguments; null to use a thread.</summary>
    public IReadOnlyList<string>? Command { get; init; } =
        SelfCommand.Native is { } native ? [native, CommandName] : null;

    /// <summary>The entry point of the probe's process.</summary>
    public static async Task<int> MainAsync(IReadOnlyList<string> request)
    {
        var result = PathAccess.Run(request);
        await Console.Out.WriteAsync(result.Succeeded
            ? string.Create(CultureInfo.InvariantCulture, $"{Good} {result.TotalBytes} {result.UsedBytes}")
            : Failed + result.Error).ConfigureAwait(false);
        return 0;
    }

    /// <summary>The result; null if there is none in time. An error is the bare cause.</summary>
    /// <exception cref="IOException">The probe could not run, which says nothing about the storage.</exception>
    public Task<ProbeResult?> RunAsync(string[] request, TimeSpan deadline, CancellationToken cancellationToken) =>
        Command is [var program, ..]
            ? InChildAsync(
                new ToolCommand(program, [.. Command.Skip(1), "--", .. request], deadline), cancellationToken)
            : OnThreadAsync(request, deadline, cancellationToken);

    private async Task<ProbeResult?> InChildAsync(ToolCommand command, CancellationToken cancellationToken)
    {
        if (_hanging is { HasExited: false })
            return null;
        var result = await tools.RunAsync(command, cancellationToken).ConfigureAwait(false);
        _hanging = result.LeftBehind;
        if (result.TimedOut)
            return null;
        if (result.Succeeded && result.Output.StartsWith(Failed, StringComparison.Ordinal))
            return new(false, TimeSpan.Zero, result.Output[Failed.Length..]);
        return result.Succeeded && result.Output.Split(' ') is [Good, var total, var used]
            ? new(true, TimeSpan.Zero, null, Number(total), Number(used))
            : throw new IOException($"the probe's process {result.Exit}: {result.LastWords}");

        static long? Number(string text) => long.TryParse(text, CultureInfo.InvariantCulture, out var n) ? n : null;
    }

    private async Task<ProbeResult?> OnThreadAsync(
        string[] request, TimeSpan deadline, CancellationToken cancellationToken)
    {
        // A thread cannot be killed. One that hangs on a lost server must not hide the mount that has replaced it.
        var mount = Mounts.EntryOf(path)?.Mount.Id ?? "";
        if (_thread?.Mount != mount)
            _thread = (mount, new DeviceThread("storage-probe", abandonedLimit: 2));
        try
        {
            return await _thread.Value.Thread.RunAsync(() => PathAccess.Run(request), deadline, time, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }
}
