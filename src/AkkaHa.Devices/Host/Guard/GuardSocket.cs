using System.Net.Sockets;
using System.Text;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Host.Guard;

/// <summary>The socket between the guard and the daemon: one request line, then "ok" or a reason on one line.</summary>
internal sealed class GuardSocket : IDisposable
{
    /// <summary>Asks for a permit to start the guest whose id follows, and then its borrowed disks.</summary>
    public const string Start = "start";

    /// <summary>Asks for a permit to receive the guest whose id follows.</summary>
    public const string Migrate = "migrate";

    /// <summary>Asks for a permit to restore the saved memory of the guest whose id follows.</summary>
    public const string Restore = "restore";

    /// <summary>Asks whether a backup may spawn a paused process of the guest whose id follows.</summary>
    public const string Backup = "backup";

    /// <summary>Asks the daemon to fetch the list, because this boot has not received it yet.</summary>
    public const string FetchList = "list";

    /// <summary>Shows the daemon that the hook fires.</summary>
    public const string Probe = "probe";

    /// <summary>Asks whether the guard works and the cluster knows its state.</summary>
    public const string Status = "status";

    private const string Ok = "ok";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly LocalSocket _socket;
    private readonly string _path;
    private readonly Task _accepting;

    /// <summary>Starts listening. <paramref name="answer"/> returns null to agree, or else the reason.</summary>
    public GuardSocket(string path, Func<string, Task<string?>> answer)
    {
        _path = path;
        _socket = LocalSocket.Create(path, group: null);
        _socket.Socket.Listen();
        _accepting = AcceptAsync(answer);
    }

    /// <summary>False once the socket has failed or its file was deleted.</summary>
    public bool IsListening => !_accepting.IsCompleted && File.Exists(_path);

    /// <summary>Asks the daemon. Returns null if it agrees, or else the reason.</summary>
    public static async Task<string?> AskAsync(string path, string request)
    {
        const string Silent = "The AkkaHa daemon on this host does not answer. Check it: systemctl status akkaha";
        try
        {
            using var timeout = new CancellationTokenSource(Timeout);
            using var socket = LocalSocket.Connect(path);
            await SendAsync(socket, request, timeout.Token).ConfigureAwait(false);
            var answer = await ReceiveAsync(socket, timeout.Token).ConfigureAwait(false);
            return answer == Ok ? null : answer ?? Silent;
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            return Silent;
        }
    }

    public void Dispose() => _socket.Dispose();

    private async Task AcceptAsync(Func<string, Task<string?>> answer)
    {
        try
        {
            while (true)
                _ = ServeAsync(await _socket.Socket.AcceptAsync().ConfigureAwait(false), answer);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The owner sees this in IsListening.
        }
    }

    private static async Task ServeAsync(Socket client, Func<string, Task<string?>> answer)
    {
        using var socket = client;
        using var timeout = new CancellationTokenSource(Timeout);
        try
        {
            if (await ReceiveAsync(socket, timeout.Token).ConfigureAwait(false) is not { } request)
                return;
            var reason = await answer(request).ConfigureAwait(false);
            await SendAsync(socket, reason ?? Ok, timeout.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            // A guard that gets no answer refuses the start.
        }
    }

    private static ValueTask<int> SendAsync(Socket socket, string line, CancellationToken cancellationToken) =>
        socket.SendAsync(Encoding.UTF8.GetBytes(line.ReplaceLineEndings(" ") + "\n").AsMemory(), cancellationToken);

    private static async Task<string?> ReceiveAsync(Socket socket, CancellationToken cancellationToken)
    {
        using var reader = new StreamReader(new NetworkStream(socket));
        return await reader.ReadLineAsync(cancellationToken).ConfigureAwait(false);
    }
}
