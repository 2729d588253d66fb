using System.ComponentModel;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>A libvirt lifecycle event, such as <c>Stopped</c> with the detail <c>Migrated</c>.</summary>
internal sealed record LifecycleEvent(string Domain, string Kind, string Detail)
{
    /// <summary>The kind of the one event that is no change of the lifecycle.</summary>
    public const string IoError = "io-error";

    private const string Prefix = "event 'lifecycle' for domain '";
    private const string IoErrorPrefix = $"event '{IoError}' for domain '";
    private const string Separator = "': ";

    /// <summary>Parses a line of <c>virsh event</c>; null if it is an event of another type.</summary>
    public static LifecycleEvent? Parse(string line)
    {
        if (line.StartsWith(IoErrorPrefix, StringComparison.Ordinal))
            return new LifecycleEvent(line[IoErrorPrefix.Length..].Split(Separator)[0], IoError, "");
        var end = line.LastIndexOf(Separator, StringComparison.Ordinal);
        return line.StartsWith(Prefix, StringComparison.Ordinal) && end >= Prefix.Length
            && line[(end + Separator.Length)..].Split(' ', 2) is [var kind, var detail]
            ? new LifecycleEvent(line[Prefix.Length..end], kind, detail)
            : null;
    }
}

/// <summary>Follows libvirt's lifecycle events. Events are lost while libvirt is down or restarts.</summary>
internal sealed class LifecycleEvents(string uri, Action<LifecycleEvent> onEvent, TimeProvider time) : IDisposable
{
    // virsh would outlive a killed daemon, so the script kills it when its input closes.
    private const string Script =
        """exec 3<&0; (read -r _ <&3; kill 0) >/dev/null & exec virsh --connect "$1" event --loop --all""";

    private static readonly TimeSpan _reconnectPause = TimeSpan.FromSeconds(5);

    private static readonly Dictionary<string, string?> _environment = new()
    {
        ["LC_ALL"] = "C",
        ["LANGUAGE"] = null,
        ["LIBVIRT_AUTOSTART"] = "0",
    };

    private readonly CancellationTokenSource _stop = new();
    private int _isStarted;
    private volatile bool _isListening;

    public bool IsListening => _isListening;

    /// <summary>Starts listening. Further calls do nothing.</summary>
    public void Start()
    {
        if (Interlocked.Exchange(ref _isStarted, 1) == 0)
            _ = RunAsync(_stop.Token);
    }

    public void Dispose() => _stop.Cancel();

    private async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await ListenAsync(stop).ConfigureAwait(false);
            }
            catch (Exception e) when (e is IOException or ToolMissingException or Win32Exception or OperationCanceledException)
            {
                // Meanwhile, libvirt's files and log show why a guest exits.
            }

            _isListening = false;
            await Task.Delay(_reconnectPause, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ListenAsync(CancellationToken stop)
    {
        using var virsh = ChildProcess.Start(new ChildOptions("sh", ["-c", Script, "sh", uri])
        {
            Input = ChildStream.Pipe,
            Output = ChildStream.Pipe,
            Environment = _environment,
        });
        using var lines = new StreamReader(virsh.Output!);
        _isListening = true;
        while (await lines.ReadLineAsync(stop).ConfigureAwait(false) is { } line)
        {
            if (LifecycleEvent.Parse(line) is { } lifecycleEvent)
                onEvent(lifecycleEvent);
        }
    }
}
