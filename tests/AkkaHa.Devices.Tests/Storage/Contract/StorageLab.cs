using System.Collections.Concurrent;
using System.Diagnostics;
using System.Threading.Channels;

namespace AkkaHa.Devices.Tests.Storage.Contract;

/// <summary>A real storage server and its hosts, from <c>tests/storage/lab</c>. They start at first use.</summary>
public sealed class StorageLab : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);
    private static readonly string Script = Path.Combine(AppContext.BaseDirectory, "storage", "lab");

    private readonly TempFolder _folder = new();
    private readonly Dictionary<int, Child> _hosts = [];
    private Child? _server;
    private string _kind = "";

    public async Task StartAsync(string kind)
    {
        if (_server is not null)
            return;
        (_kind, _server) = (kind, new Child(["serve", _folder.Path, kind]));
        await _server.ReadAsync("ready");
        await BootAsync(1);
        await BootAsync(2);
    }

    public async Task BootAsync(int host)
    {
        string[] client = [.. Program.Command(StorageClientProgram.Command), _kind, _folder.Path, $"{host}"];
        _hosts[host] = new Child(["host", _folder.Path, $"{host}", .. client]);
        await _hosts[host].ReadAsync(StorageClientProgram.AnswerMark);
    }

    /// <summary>Gives a command to a host's <see cref="StorageClientProgram"/>.</summary>
    public async Task<string> AskAsync(int host, string command)
    {
        await _hosts[host].Process.StandardInput.WriteLineAsync(command);
        return await _hosts[host].ReadAsync(StorageClientProgram.AnswerMark);
    }

    public Task CutPowerAsync(int host) => Real.RunAsync(Script, "cut", _folder.Path, $"{host}");

    public Task OnServerAsync(string script) =>
        Real.RunAsync(Script, "run", _folder.Path, "sh", "-ec", $"cd {_folder.Path}; {script}");

    public void Dispose()
    {
        // The end of the server's namespaces is the end of all hosts.
        _server?.Dispose();
        foreach (var host in _hosts.Values)
            host.Dispose();
        _folder.Dispose();
    }

    private sealed class Child : IDisposable
    {
        private readonly Channel<string> _lines = Channel.CreateUnbounded<string>();
        private readonly ConcurrentQueue<string> _log = [];

        public Child(string[] arguments)
        {
            var start = new ProcessStartInfo("sh", ["-c", "exec \"$@\" 2>&1", "sh", Script, .. arguments])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            };
            Process = Process.Start(start)!;
            Process.OutputDataReceived += (_, line) =>
                _ = line.Data is null ? _lines.Writer.TryComplete() : _lines.Writer.TryWrite(line.Data);
            Process.BeginOutputReadLine();
        }

        public Process Process { get; }

        /// <summary>The rest of the next line that starts with a mark.</summary>
        public async Task<string> ReadAsync(string mark)
        {
            using var timeout = new CancellationTokenSource(Timeout, Real.Time);
            await using var registration = timeout.Token.Register(() => _lines.Writer.TryComplete());
            await foreach (var line in _lines.Reader.ReadAllAsync())
            {
                _log.Enqueue(line);
                if (line.StartsWith(mark, StringComparison.Ordinal))
                    return line[mark.Length..];
            }

            throw new InvalidOperationException($"The lab did not answer:\n{string.Join('\n', _log.TakeLast(40))}");
        }

        public void Dispose()
        {
            Process.StandardInput.Dispose();
            if (!Process.WaitForExit(Real.Patience))
                Process.Kill(entireProcessTree: true);
            Process.Dispose();
        }
    }
}
