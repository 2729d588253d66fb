using System.Diagnostics;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Assess.Hosts;

/// <summary>This program on a host, reached through one SSH connection.</summary>
internal sealed class HostSession : IDisposable
{
    /// <summary>Starts each line of the program's answers. A login script may print others.</summary>
    public const string Prefix = "akkaha-assess ";

    // Every host has it, and no guest needs it. A mount on it needs no new directory, and ends with its last process.
    private const string MountPoint = "/usr/share/doc";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private readonly Process _process;
    private readonly Task<string> _errors;

    public HostSession(string program, IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo(ToolPath.Require(program), arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        _process = Process.Start(start) ?? throw new IOException($"{program} could not be started");
        _errors = _process.StandardError.ReadToEndAsync();
    }

    /// <summary>The shell command that unpacks the program from its input into a private tmpfs, and runs it.</summary>
    public static string Script(long archiveBytes) => FormattableString.Invariant($"""
        unshare --mount --propagation slave sh -ec 'mount -n -t tmpfs -o mode=700 akkaha {MountPoint}
        cd {MountPoint}; echo "{Prefix}"; head -c {archiveBytes} | tar -x; mkdir tmp; echo "{Prefix}"
        [ ! -d dotnet ] || export DOTNET_ROOT=$PWD/dotnet
        HOME=$PWD/tmp TMPDIR=$PWD/tmp exec ./akkaha assess {AssessCommand.ServeOption}'
        """);

    /// <summary>Completes once the login has succeeded.</summary>
    /// <exception cref="IOException">It has failed.</exception>
    public Task OpenAsync(CancellationToken stop) => ExchangeAsync(ReadOnlyMemory<byte>.Empty, stop);

    /// <summary>Sends bytes, and returns the next answer.</summary>
    /// <exception cref="IOException">There is none.</exception>
    public async Task<string> ExchangeAsync(ReadOnlyMemory<byte> bytes, CancellationToken stop)
    {
        try
        {
            return await SendAndReadAsync(bytes).WaitAsync(Timeout, SystemClock.Instance, stop).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            throw new IOException(FormattableString.Invariant($"no answer within {Timeout.TotalSeconds} s"));
        }
    }

    /// <summary>The program ends with its input.</summary>
    public void Dispose()
    {
        BestEffort.Try(_process.StandardInput.BaseStream.Close);
        if (!_process.WaitForExit(TimeSpan.FromSeconds(2)))
            _process.Kill();
        _process.Dispose();
    }

    private async Task<string> SendAndReadAsync(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            await _process.StandardInput.BaseStream.WriteAsync(bytes).ConfigureAwait(false);
            await _process.StandardInput.BaseStream.FlushAsync().ConfigureAwait(false);
        }
        catch (IOException)
        {
            // Its errors say why it has ended.
        }

        while (await _process.StandardOutput.ReadLineAsync().ConfigureAwait(false) is { } line)
        {
            if (line.IndexOf(Prefix, StringComparison.Ordinal) is >= 0 and var at)
                return line[(at + Prefix.Length)..];
        }

        var errors = (await _errors.ConfigureAwait(false))
            .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        throw new IOException(errors.Length == 0 ? "the connection has ended" : string.Join(' ', errors.TakeLast(2)));
    }
}
