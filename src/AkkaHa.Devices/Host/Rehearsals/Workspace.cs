using System.Collections.Concurrent;
using System.Security.Cryptography;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Host.Rehearsals;

/// <summary>
/// The scratch directory of one rehearsal job, the conditions that end the job early, and the steps that undo it.
/// </summary>
internal sealed class Workspace : IToolRunner, IDisposable
{
    private const long SpareDiskMib = 1024;
    private const int SpareMemoryMib = 512;

    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const UnixFileMode Searchable = UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ToolTimeout = TimeSpan.FromMinutes(1);

    // Releasing a copy's memory takes a moment. A real start or migration must not wait for a hung cleanup.
    private static readonly TimeSpan YieldTimeout = TimeSpan.FromSeconds(10);

    private readonly NodeName _node;
    private readonly IToolRunner _tools;
    private readonly TimeProvider _time;
    private readonly string _script;
    private readonly Janitor _janitor;
    private readonly List<string> _undo = [];
    private readonly ConcurrentQueue<Func<string?>> _checks = [];
    private readonly CancellationTokenSource _ended = new();
    private string? _reason;

    /// <summary>Creates the directory. The script runs as root, so it is kept in the daemon's own directory.</summary>
    public Workspace(NodeName node, RehearsalSettings settings, string own, IToolRunner tools, TimeProvider time)
    {
        (_node, Settings, _tools, _time) = (node, settings, tools, time);
        Root = Path.Combine(settings.Directory, Name);
        _script = Path.Combine(Directory.CreateDirectory(own).FullName, Name + Janitor.ScriptSuffix);
        // First, so that a command which libvirt executes late finds no files.
        OnUndo($"rm -rf {GuardFiles.Quoted(Root)}");
        if (!OperatingSystem.IsWindows())
            Directory.CreateDirectory(Root).UnixFileMode = Private;
        _janitor = new Janitor(_script);
        EndIf(() => Directory.Exists(Root) ? LackOfSpace(0) : $"the daemon on {node} did not respond in time");
        _ = WatchAsync();
    }

    public string Name { get; } = RehearsalCopy.NamePrefix + RandomNumberGenerator.GetHexString(16, lowercase: true);

    public string Root { get; }

    public RehearsalSettings Settings { get; }

    public CancellationToken Ended => _ended.Token;

    /// <summary>Completes after <see cref="Dispose"/>, once everything is undone.</summary>
    public Task Removed => _janitor.Finished;

    /// <summary>Adds shell commands to the undo script. Call it before the step that they undo.</summary>
    public void OnUndo(string commands)
    {
        _undo.Add(commands);
        AtomicFile.Write(_script, string.Join('\n', [.. _undo, "rm -f \"$0\"\n"]), FileStyle.Checked);
    }

    /// <summary>Polls a check, and ends the job when it returns a reason.</summary>
    public void EndIf(Func<string?> check) => _checks.Enqueue(check);

    public void End(string reason)
    {
        Interlocked.CompareExchange(ref _reason, reason, null);
        _ = _ended.CancelAsync();
    }

    /// <summary>Ends the job, and waits briefly until it is undone.</summary>
    public Task YieldAsync(string reason, CancellationToken cancellationToken)
    {
        End(reason);
        return Removed.IsCompletedWithinAsync(YieldTimeout, _time, cancellationToken);
    }

    /// <summary>Why the job has ended, or must end now; null if it may go on.</summary>
    public string? ReasonToEnd() => _reason ?? _checks.Select(check => check()).FirstOrDefault(why => why is not null);

    public Task PauseAsync(TimeSpan duration) => Task.Delay(duration, _time, Ended);

    /// <summary>Lets a QEMU that starts as another user reach its files. Each file must then be private.</summary>
    public void AdmitOtherUsers()
    {
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(Root, Private | Searchable);
    }

    /// <summary>Creates an empty file that only its owner can read, and returns its path.</summary>
    public string NewFile(string name)
    {
        var path = Path.Combine(Root, name);
        SecretFile.Write(path, []);
        return path;
    }

    /// <summary>Allocates the blocks that a file may grow into, without changing its length.</summary>
    public Task ReserveAsync(string file, long bytes) => LackOfSpace(bytes) is { } lack
        ? throw new IOException(lack)
        : RequireAsync("fallocate", ["--keep-size", "--length", $"{bytes}", file]);

    /// <summary>Requires free memory for a copy, and ends the job if the host runs short later.</summary>
    public void ClaimMemory(int mib)
    {
        if (HostFacts.AvailableMemoryMib() is { } available && available < mib + (2 * SpareMemoryMib))
            throw new IOException($"{_node} has only {available} MiB of free memory for a copy of {mib} MiB");
        EndIf(() => HostFacts.AvailableMemoryMib() < SpareMemoryMib ? $"{_node} is short of memory" : null);
    }

    /// <summary>Makes a copy's process the first to go if memory runs out, and kills it when the job ends.</summary>
    public void Supervise(WatchedProcess copy)
    {
        OomScore.Sacrifice(copy.Id);
        EndIf(() => copy.HasExited && KernelLog.ShowsOomKill(copy.Id) ? $"{_node} ran out of memory" : null);
        Ended.Register(() => copy.Kill());
    }

    /// <exception cref="IOException">The tool has failed.</exception>
    public async Task RequireAsync(string program, string[] arguments, string input = "")
    {
        var result =
            await RunAsync(new(program, arguments, ToolTimeout) { Input = input }, Ended).ConfigureAwait(false);
        if (!result.Succeeded)
            throw new IOException($"{program} failed on {_node}: {result.LastWords}");
    }

    /// <summary>Runs a tool that the undo script waits for.</summary>
    public Task<ToolResult> RunAsync(ToolCommand command, CancellationToken cancellationToken = default)
    {
        Ended.ThrowIfCancellationRequested();
        return _tools.RunAsync(Janitor.Awaited(command, _script), cancellationToken);
    }

    public void Dispose()
    {
        End("it is over");
        _janitor.Dispose();
    }

    private string? LackOfSpace(long bytes)
    {
        var (free, needed) = (new DriveInfo(Settings.Directory).AvailableFreeSpace >> 20, (bytes >> 20) + SpareDiskMib);
        return free >= needed
            ? null
            : $"{Settings.Directory} on {_node} has {free} MiB free, and needs {needed} (akkaha.rehearsal.directory)";
    }

    // The janitor is fed only after the checks have passed, so a check that hangs ends the job too.
    private async Task WatchAsync()
    {
        try
        {
            string? reason;
            while ((reason = ReasonToEnd()) is null)
            {
                _janitor.Feed();
                await Task.Delay(CheckInterval, _time).ConfigureAwait(false);
            }

            End(reason);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ObjectDisposedException)
        {
            End(e.Message);
        }
    }
}
