using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Assess.Hosts;

/// <summary>This program on a host, reached through one SSH connection.</summary>
internal sealed class HostSession(string program, IEnumerable<string> arguments) : IDisposable
{
    /// <summary>Starts each line of the program's answers. A login script may print others.</summary>
    public const string Prefix = "akkaha-assess ";

    public const string InstalledScript = $"echo '{Prefix}'; exec akkaha assess {AssessCommand.ServeOption}";

    // Every host has it, and no guest needs it. A mount on it needs no new directory, and ends with its last process.
    private const string MountPoint = "/usr/share/doc";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private readonly TerminalSession _session = new(program, arguments);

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

    public void Dispose() => _session.Dispose();

    private async Task<string> SendAndReadAsync(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            await _session.Input.WriteAsync(bytes).ConfigureAwait(false);
            await _session.Input.FlushAsync().ConfigureAwait(false);
        }
        catch (IOException)
        {
            // Its errors say why it has ended.
        }

        while (await _session.Output.ReadLineAsync().ConfigureAwait(false) is { } line)
        {
            if (line.IndexOf(Prefix, StringComparison.Ordinal) is >= 0 and var at)
                return line[(at + Prefix.Length)..];
        }

        var errors = (await _session.Errors.ConfigureAwait(false))
            .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        throw new IOException(errors.Length == 0 ? "the connection has ended" : string.Join(' ', errors.TakeLast(2)));
    }
}
