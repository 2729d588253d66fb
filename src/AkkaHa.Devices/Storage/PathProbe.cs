using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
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
    private const string Failed = "failed";

    // Longer than a soft NFS mount takes to give up.
    private static readonly TimeSpan LateAnswerTimeout = TimeSpan.FromMinutes(5);

    private bool _hasTimedOut;
    private (string Mount, Task<ProbeResult?> Run)? _late;
    private WatchedProcess? _hanging;
    private (string Mount, DeviceThread Thread)? _thread;

    /// <summary>The program and its leading arguments; null to use a thread.</summary>
    public IReadOnlyList<string>? Command { get; init; } =
        SelfCommand.Native is { } native ? [native, CommandName] : null;

    /// <summary>Whether the last run has found that the one before it succeeded after its deadline.</summary>
    public bool HasAnsweredLate { get; private set; }

    private string MountId => Mounts.EntryOf(path)?.Mount.Id ?? "";

    /// <summary>The entry point of the probe's process.</summary>
    public static async Task<int> MainAsync(IReadOnlyList<string> request)
    {
        var result = PathAccess.Run(request);
        await Console.Out.WriteAsync(result.Succeeded
            ? string.Create(CultureInfo.InvariantCulture, $"{Good} {result.TotalBytes} {result.UsedBytes}")
            : $"{Failed} {result.Fault} {result.Error}").ConfigureAwait(false);
        return 0;
    }

    /// <summary>The result; null if there is none in time. An error is the bare cause.</summary>
    /// <exception cref="IOException">The probe could not run, which says nothing about the storage.</exception>
    public async Task<ProbeResult?> RunAsync(string[] request, TimeSpan deadline, CancellationToken cancellationToken)
    {
        HasAnsweredLate = false;
        if (_late is var (mount, earlier) && mount == MountId)
        {
            if (!await earlier.IsCompletedWithinAsync(deadline, time, cancellationToken).ConfigureAwait(false))
                return null;
            _late = null;
            var late = await earlier.ConfigureAwait(false);
            if (late is { Succeeded: false })
                return late;
            HasAnsweredLate = late is not null;
        }

        // From the second timeout on, a probe may finish. Only its result tells a hung storage from a slow one, and
        // from one that gives up with an error.
        var run = StartAsync(request, _hasTimedOut ? LateAnswerTimeout : deadline, cancellationToken);
        var isLate = _hasTimedOut
            && !await run.IsCompletedWithinAsync(deadline, time, cancellationToken).ConfigureAwait(false);
        _late = isLate ? (MountId, run) : null;
        var result = isLate ? null : await run.ConfigureAwait(false);
        _hasTimedOut = result is null;
        return result;
    }

    private Task<ProbeResult?> StartAsync(string[] request, TimeSpan deadline, CancellationToken cancellationToken) =>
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
        if (result.Succeeded && result.Output.Split(' ', 3) is [Failed, var word, var error])
        {
            // During an upgrade of the package, the program may be of another version.
            var fault = Enum.TryParse<StorageFault>(word, out var known) ? known : StorageFault.Refused;
            return ProbeResult.Failure(fault, error);
        }

        return result.Succeeded && result.Output.Split(' ') is [Good, var total, var used]
            ? new(true, TimeSpan.Zero, null, Number(total), Number(used))
            : throw new IOException($"the probe's process {result.Exit}: {result.LastWords}");

        static long? Number(string text) => long.TryParse(text, CultureInfo.InvariantCulture, out var n) ? n : null;
    }

    private async Task<ProbeResult?> OnThreadAsync(
        string[] request, TimeSpan deadline, CancellationToken cancellationToken)
    {
        // A thread cannot be killed. One that hangs on a lost server must not hide the mount that has replaced it.
        var mount = MountId;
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
