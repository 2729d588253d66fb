using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>The driver's access to Proxmox. Calls into pmxcfs can block, so they run on dedicated threads.</summary>
internal sealed class ProxmoxCluster(ProxmoxHost host, IToolRunner tools, TimeProvider time)
{
    public static readonly TimeSpan ToolTimeout = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(1);

    private readonly DeviceThread _threads = new("pmxcfs", abandonedLimit: 64);
    private readonly Lock _lock = new();
    private readonly PluginStorages _plugins = new(host, tools, time);
    private Task<ProxmoxView>? _reading;
    private long _readAt;
    private volatile ProxmoxView? _last;

    /// <summary>Removes the daemon's variables. A guest's QEMU and hookscript inherit the environment of qm.</summary>
    public static IReadOnlyDictionary<string, string?> CleanEnvironment =>
        Environment.GetEnvironmentVariables().Keys.Cast<string>().Where(name => name != "PATH")
            .Union(ToolLocale.Variables)
            .ToDictionary(name => name, _ => (string?)null);

    public ProxmoxHost Host => host;

    public IToolRunner Tools => tools;

    public TimeProvider Time => time;

    /// <summary>The newest view, without waiting; null if the last read failed.</summary>
    public ProxmoxView? Last => _last;

    /// <summary>A view that all polls share.</summary>
    public Task<ProxmoxView> RecentAsync()
    {
        lock (_lock)
        {
            var isDue = _reading is null || (_reading.IsCompleted && time.GetElapsedTime(_readAt) >= MaxAge);
            return isDue ? ReadAsync() : _reading!;
        }
    }

    public Task<ProxmoxView> ReadAsync()
    {
        lock (_lock)
        {
            _readAt = time.GetTimestamp();
            return _reading = ReadCompleteAsync();
        }
    }

    public Task<ProxmoxView?> TryReadAsync() => OrNullAsync(ReadAsync());

    public Task<ProxmoxView?> TryRecentAsync() => OrNullAsync(RecentAsync());

    /// <summary>Removes the lock from the configuration of a dead node, on which nobody can run qm unlock.</summary>
    public Task UnlockAsync(ProxmoxConfig config) => CallAsync(() =>
    {
        var path = host.ConfigOf(config.Id, config.Node);
        var lines = File.ReadAllText(path, Encoding.Latin1).Split('\n');
        var current = lines.TakeWhile(line => !line.StartsWith('[')).Count();
        var kept = lines.Where((line, at) => at >= current || !line.StartsWith("lock:", StringComparison.Ordinal));
        AtomicFile.Write(path, Encoding.Latin1.GetBytes(string.Join('\n', kept)), FileStyle.Pmxcfs);
        return true;
    });

    /// <summary>Those of a user's request; none if pmxcfs does not answer, which fails the migration anyway.</summary>
    public async Task<string[]> TakeMigrationOptionsAsync(ResourceId id, string target)
    {
        try
        {
            return await CallAsync(() => new MigrationOptions(host, time).Take(id, target)).ConfigureAwait(false);
        }
        catch (IOException)
        {
            return [];
        }
    }

    public async Task MoveAsync(ProxmoxConfig config, string node)
    {
        await CallAsync(() =>
        {
            // With 'overwrite' this is a plain rename. pmxcfs refuses links and second copies.
            File.Move(host.ConfigOf(config.Id, config.Node), host.ConfigOf(config.Id, node), overwrite: true);
            return true;
        }).ConfigureAwait(false);
        await TryReadAsync().ConfigureAwait(false);
    }

    /// <summary>Runs qm or pct for a guest. Returns null on success, or else the error.</summary>
    public Task<string?> RunAsync(ResourceId id, string verb, string[] options, CancellationToken cancellationToken) =>
        RunAsync(
            new(host.Tool(ProxmoxHost.ToolName(id)), [verb, ProxmoxHost.Vmid(id), .. options], ToolTimeout),
            cancellationToken);

    public async Task<string?> RunAsync(ToolCommand command, CancellationToken cancellationToken)
    {
        try
        {
            var call = command with { Environment = CleanEnvironment, IsOutputLog = true };
            var result = await tools.RunAsync(call, cancellationToken).ConfigureAwait(false);
            return result.Succeeded ? null
                : result.TimedOut ? $"{command.Program} timed out"
                : Errors($"{result.Output}\n{result.Error}".Split('\n'));
        }
        catch (ToolMissingException e)
        {
            return e.Message;
        }
    }

    /// <summary>Proxmox's last line only says that a task has failed. The cause precedes it.</summary>
    public static string Errors(string[] lines)
    {
        var marked = lines.Where(line => line.Contains("ERROR: ", StringComparison.Ordinal)).Take(1);
        return string.Join("; ", marked.Union(lines.Where(line => line.Trim().Length > 0).TakeLast(3)));
    }

    private static async Task<ProxmoxView?> OrNullAsync(Task<ProxmoxView> reading)
    {
        await ((Task)reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return reading.IsCompletedSuccessfully ? await reading.ConfigureAwait(false) : null;
    }

    private async Task<ProxmoxView> ReadCompleteAsync()
    {
        var view = await CallAsync(Read).ConfigureAwait(false);
        return _last = await _plugins.CompleteAsync(view).ConfigureAwait(false);
    }

    private ProxmoxView Read()
    {
        try
        {
            return ProxmoxView.Read(host, _last);
        }
        catch (IOException)
        {
            // A guest was removed during the read, or pmxcfs is restarting and resets its version numbers.
            _last = null;
            return ProxmoxView.Read(host);
        }
    }

    private async Task<T> CallAsync<T>(Func<T> call)
    {
        try
        {
            return await _threads.RunAsync(call, CallTimeout, time).ConfigureAwait(false);
        }
        catch (Exception e) when (e is TimeoutException or UnauthorizedAccessException)
        {
            throw new IOException($"{host.Etc} is blocked or read-only. See: pvecm status", e);
        }
    }
}
