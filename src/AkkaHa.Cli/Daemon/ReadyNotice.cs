using System.Net.Sockets;

namespace AkkaHa.Cli.Daemon;

/// <summary>Tells systemd that the daemon is ready (sd_notify(3)).</summary>
internal static class ReadyNotice
{
    private const string Variable = "NOTIFY_SOCKET";

    /// <summary>Call this before starting any child process, so that none inherits systemd's socket.</summary>
    public static Func<Task, Task> Take()
    {
        var path = Environment.GetEnvironmentVariable(Variable);
        Environment.SetEnvironmentVariable(Variable, null);
        return ready => string.IsNullOrEmpty(path) ? Task.CompletedTask : SendAsync(path, ready);
    }

    private static async Task SendAsync(string path, Task ready)
    {
        await ready.ConfigureAwait(false);
        using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        var address = new UnixDomainSocketEndPoint(path[0] == '@' ? $"\0{path[1..]}" : path);
        await socket.SendToAsync("READY=1"u8.ToArray(), address).ConfigureAwait(false);
    }
}
