using System.ComponentModel;
using System.Globalization;
using System.Net.Sockets;
using System.Text;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>
/// Starts, shuts down and migrates guests through <c>helper.pl</c>. For a guest in <c>resources.cfg</c>, qm and pct
/// would only queue a request for AkkaHa itself, and each of them needs 1.5 s of CPU time to load Proxmox's modules.
/// </summary>
internal sealed class ProxmoxHelper(ProxmoxHost host, string runDirectory, TimeProvider time) : IDisposable
{
    private const string Failure = "TASK ERROR: ";

    // A helper may be exiting for idleness just as a request arrives.
    private const int MaxAttempts = 3;

    private static readonly Lazy<string> _program = new(() => Source("helper.pl"));

    private readonly Lock _lock = new();
    private ChildProcess? _server;
    private bool _isDisposed;

    private string SocketPath => Path.Combine(runDirectory, "proxmox.sock");

    /// <summary>The text of one of the driver's Perl programs.</summary>
    public static string Source(string name)
    {
        using var reader = new StreamReader(
            typeof(ProxmoxHelper).Assembly.GetManifestResourceStream($"AkkaHa.Devices.Proxmox.{name}")!);
        return reader.ReadToEnd();
    }

    /// <summary>The shell command that carries out a request on any node, whether or not AkkaHa runs there.</summary>
    public static string ShellCommand(GuestRequest request) =>
        $"perl -e {GuardFiles.Quoted(_program.Value)} -- {string.Join(' ', request.Words.Select(GuardFiles.Quoted))}";

    /// <summary>Why the task with this log has failed; null if it has not.</summary>
    public static string? ErrorOf(IEnumerable<string> log)
    {
        var lines = log.Where(line => line.Trim().Length > 0 && line != "task started by HA resource agent").ToList();
        return lines.LastOrDefault("").Split(' ', ':') is ["TASK", "OK" or "WARNINGS", ..] ? null
            : lines.Count == 0 ? "its helper was killed"
            : ProxmoxCluster.Errors([.. lines.Select(line => line.Replace(Failure, "", StringComparison.Ordinal))]);
    }

    /// <summary>Has the modules loaded, so that requests in the next two minutes do not wait for that.</summary>
    public void Prepare()
    {
        try
        {
            Connect().Dispose();
        }
        catch (IOException)
        {
            // The first request reports it.
        }
    }

    /// <summary>Returns null on success, or else the error. <paramref name="onOutput"/> signals progress.</summary>
    /// <exception cref="OperationCanceledException">The operation was killed, or has not begun.</exception>
    public async Task<string?> RunAsync(GuestRequest request, CancellationToken stop, Action? onOutput = null)
    {
        using var timeout = new CancellationTokenSource(request.Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        try
        {
            for (var attempt = 0; attempt < MaxAttempts; attempt++)
            {
                if (await TryRunAsync(request, onOutput, either.Token).ConfigureAwait(false) is { } log)
                    return ErrorOf(log);
            }
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return $"its {request.Verb} timed out";
        }
        catch (IOException e)
        {
            return e.Message;
        }

        return "the helper that loads Proxmox's modules ends at once. See: perl -MPVE::API2::Qemu -e1";
    }

    /// <summary>The helper exits with its input. Operations that have begun go on.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _server?.Dispose();
        }
    }

    // Null if the helper has exited without reading the request.
    private async Task<List<string>?> TryRunAsync(GuestRequest request, Action? onOutput, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        using var stream = new NetworkStream(Connect(), ownsSocket: true);
        using var reader = new StreamReader(stream);
        // The request follows the process id, so that no operation begins which cannot be killed.
        var greeting = await ReadLineAsync(reader, stop).ConfigureAwait(false);
        if (!int.TryParse(greeting, CultureInfo.InvariantCulture, out var pid)
            || WatchedProcess.Open(pid) is not { } child)
            return null;
        try
        {
            await stream.WriteAsync(Encoding.UTF8.GetBytes(string.Join('\t', request.Words) + "\n"), stop)
                .ConfigureAwait(false);
            List<string> log = [];
            while (await ReadLineAsync(reader, stop).ConfigureAwait(false) is { } line)
            {
                log.Add(line);
                onOutput?.Invoke();
            }

            return log;
        }
        catch (OperationCanceledException) when (!child.HasExited)
        {
            ProcessTree.Kill(pid);
            throw;
        }
    }

    private static async Task<string?> ReadLineAsync(StreamReader reader, CancellationToken stop)
    {
        try
        {
            return await reader.ReadLineAsync(stop).ConfigureAwait(false);
        }
        catch (IOException)
        {
            return null;
        }
    }

    private Socket Connect()
    {
        lock (_lock)
        {
            try
            {
                if (_isDisposed)
                    throw new IOException("the daemon is stopping");
                if (_server is not null && TryConnect() is { } connection)
                    return connection;
                // Connections wait in the socket's queue while the modules load.
                using var listener = NewSocket();
                // Disposing deletes the file under the name that it was bound to.
                File.Delete(SocketPath + ".new");
                listener.Bind(new UnixDomainSocketEndPoint(SocketPath + ".new"));
                File.Move(SocketPath + ".new", SocketPath, overwrite: true);
                if (!OperatingSystem.IsWindows())
                    File.SetUnixFileMode(SocketPath, UnixFileMode.UserRead | UnixFileMode.UserWrite);
                listener.Listen();
                StartServer(listener);
                return TryConnect() ?? throw new IOException($"{SocketPath} refuses connections");
            }
            catch (Exception e) when (e is SocketException or Win32Exception or ToolMissingException)
            {
                throw new IOException($"the helper that loads Proxmox's modules does not start: {e.Message}", e);
            }
        }
    }

    private void StartServer(Socket listener)
    {
        using var descriptor = new SafeFileHandle(listener.Handle, ownsHandle: false);
        string[] arguments =
            ["-e", _program.Value, "--", "serve", listener.Handle.ToString(CultureInfo.InvariantCulture)];
        _server?.Dispose();
        _server = ChildProcess.Start(new(host.Root + "/usr/bin/perl", arguments)
        {
            Environment = ProxmoxCluster.CleanEnvironment,
            Input = ChildStream.Pipe,
            Inherited = [descriptor],
        });
    }

    private Socket? TryConnect()
    {
        var connection = NewSocket();
        try
        {
            connection.Connect(new UnixDomainSocketEndPoint(SocketPath));
            return connection;
        }
        catch (SocketException)
        {
            connection.Dispose();
            return null;
        }
    }

    private static Socket NewSocket() => new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
}
