using System.ComponentModel;
using System.Globalization;
using System.Net.Sockets;
using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Lab.Machines;

/// <summary>
/// A process that powers lab machines on and off where <c>ipmi_sim</c> is not used. A request is one line, such as
/// <c>off pve1</c>. The reply is one line: a fence command's exit code (0 done or on, 2 off, 1 error), then a message.
/// </summary>
public sealed class PowerControllerServer
{
    private const int RequestLimitBytes = 256;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(20);

    private readonly string _machinesDirectory;
    private readonly IToolRunner _tools;
    private readonly TimeProvider _time;

    private PowerControllerServer(string machinesDirectory, IToolRunner tools, TimeProvider time)
    {
        _machinesDirectory = machinesDirectory;
        _tools = tools;
        _time = time;
    }

    /// <summary>Serves until cancelled. The arguments are <c>SOCKET MACHINES_FOLDER</c>.</summary>
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(
        IReadOnlyList<string> arguments, TimeProvider time, CancellationToken cancellationToken = default)
    {
        if (arguments is not [var socketPath, var machinesDirectory])
        {
            Console.Error.WriteLine("usage: power-controller SOCKET MACHINES_FOLDER");
            return 2;
        }
        var server = new PowerControllerServer(machinesDirectory, new ToolRunner(time), time);
        try
        {
            File.Delete(socketPath);
            using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            listener.Bind(new UnixDomainSocketEndPoint(socketPath));
            if (!OperatingSystem.IsWindows())
                File.SetUnixFileMode(socketPath, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            listener.Listen(16);
            while (true)
                _ = server.ServeAsync(await listener.AcceptAsync(cancellationToken).ConfigureAwait(false), cancellationToken);
        }
        catch (OperationCanceledException)
        {
            return 0;
        }
        catch (Exception e) when (e is SocketException or IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"The power controller cannot listen on {socketPath}: {e.Message}");
            return 1;
        }
    }

    private async Task ServeAsync(Socket socket, CancellationToken cancellationToken)
    {
        using var client = socket;
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var timer = _time.CreateTimer(_ => timeout.Cancel(), null, RequestTimeout, Timeout.InfiniteTimeSpan);
        try
        {
            var request = await ReadLineAsync(client, timeout.Token).ConfigureAwait(false);
            var answer = await AnswerAsync(request, timeout.Token).ConfigureAwait(false);
            await client.SendAsync(Encoding.UTF8.GetBytes(answer + "\n"), timeout.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            // The client disconnected or timed out. It treats the missing reply as a failure.
        }
    }

    internal static async Task<string> ReadLineAsync(Socket socket, CancellationToken cancellationToken)
    {
        var buffer = new byte[RequestLimitBytes * 4];
        var length = 0;
        while (length < buffer.Length)
        {
            var count = await socket.ReceiveAsync(buffer.AsMemory(length), cancellationToken).ConfigureAwait(false);
            length += count;
            if (count == 0 || buffer.AsSpan(0, length).Contains((byte)'\n'))
                break;
        }
        return Encoding.UTF8.GetString(buffer, 0, length).Split('\n')[0];
    }

    private async Task<string> AnswerAsync(string request, CancellationToken cancellationToken)
    {
        if (request.Split(' ') is not [("on" or "off" or "status") and var action, var name] || !NodeName.IsValid(name))
            return $"1 '{request}' is no request: expected on|off|status NODE.";
        var script = Path.Combine(_machinesDirectory, name, "power.sh");
        if (!File.Exists(script))
            return $"1 The power controller has no machine '{name}'.";
        try
        {
            var result = await _tools.RunAsync(new ToolCommand(script, [action], RequestTimeout), cancellationToken)
                .ConfigureAwait(false);
            var code = result.Exit.Code is 0 or 2 ? result.Exit.Code.Value : 1;
            var message = result.LastWords.Length > 0 ? result.LastWords : "done";
            return string.Create(CultureInfo.InvariantCulture, $"{code} {name}: {action} {message}");
        }
        catch (Exception e) when (e is ToolMissingException or Win32Exception)
        {
            return $"1 {e.Message}";
        }
    }
}

/// <summary>The power controller's client, which the lab's <c>exec</c> fence device runs.</summary>
public static class PowerControllerClient
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(10);

    private static readonly string Script = $$"""
        use Socket; my ($path, @request) = @ARGV; sub silent { print STDERR "The power controller at $path does not answer.\n"; exit 1 }
        $SIG{ALRM} = $SIG{PIPE} = \&silent; alarm {{(int)AnswerTimeout.TotalSeconds}};
        socket(S, AF_UNIX, SOCK_STREAM, 0) && connect(S, pack_sockaddr_un($path)) && syswrite(S, "@request\n") && <S> =~ /^([012]) (.*)/s or silent;
        print { $1 == 1 ? *STDERR : *STDOUT } $2; exit $1
        """.ReplaceLineEndings(" ");

    /// <summary>
    /// The same client in Perl; null if Perl is missing. Fencing two nodes calls it a dozen times, and that many .NET
    /// starts would add seconds to a drill's failover.
    /// </summary>
    public static IReadOnlyList<string>? InPerl => ToolPath.Find("perl") is { } perl ? [perl, "-e", Script] : null;

    /// <summary>Sends one request. The arguments are <c>SOCKET on|off|status NODE</c>.</summary>
    /// <returns>A fence command's exit code: 0 done or on, 2 off, 1 error.</returns>
    public static async Task<int> RunAsync(IReadOnlyList<string> arguments, TimeProvider time)
    {
        if (arguments is not [var socketPath, var action, var node])
        {
            await Console.Error.WriteLineAsync("usage: power-client SOCKET on|off|status NODE").ConfigureAwait(false);
            return 1;
        }
        using var timeout = new CancellationTokenSource(AnswerTimeout, time);
        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(socketPath), timeout.Token).ConfigureAwait(false);
            await socket.SendAsync(Encoding.UTF8.GetBytes($"{action} {node}\n"), timeout.Token).ConfigureAwait(false);
            var answer = await PowerControllerServer.ReadLineAsync(socket, timeout.Token).ConfigureAwait(false);
            if (answer is ['0' or '1' or '2', ' ', ..])
            {
                await (answer[0] == '1' ? Console.Error : Console.Out).WriteLineAsync(answer[2..]).ConfigureAwait(false);
                return answer[0] - '0';
            }
            await Console.Error.WriteLineAsync($"The power controller at {socketPath} answered '{answer}'.")
                .ConfigureAwait(false);
            return 1;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            await Console.Error.WriteLineAsync($"The power controller at {socketPath} does not answer: {e.Message}")
                .ConfigureAwait(false);
            return 1;
        }
    }
}
