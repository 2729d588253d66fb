using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Operator;

/// <summary>Explains why the daemon of this host does not answer.</summary>
internal static class LocalDaemon
{
    private const string Subject = "The daemon of this host";
    private const string Journal = "For the reason, run: journalctl -u akkaha -n 20";
    private const string Elsewhere = "To ask another node, add --node NAME.";
    private const string Starting = $"{Subject} is starting. Try again in a moment. {Elsewhere}";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Null for another host's node, and for a daemon that runs.</summary>
    public static async Task<string?> StateAsync(NodeEndpoint node)
    {
        if (node.DataDirectory is not { } data)
            return null;
        if (DaemonLock.IsHeld(data) && node.Socket is { } socket && LocalSocket.Refusal(socket) is null)
            return null;
        if (node.IsInstalled && Directory.Exists("/run/systemd/system"))
        {
            string[] show = ["show", "--property=ActiveState,SubState,NRestarts", "akkaha.service"];
            var unit = await new ToolRunner(SystemClock.Instance).RunAsync(new("systemctl", show, Timeout))
                .ConfigureAwait(false);
            // The daemon may also run by hand, beside an inactive unit.
            if (!DaemonLock.IsHeld(data) || !unit.Output.Contains("ActiveState=inactive", StringComparison.Ordinal))
                return OfUnit(unit.Output);
        }

        return DaemonLock.IsFree(data) ? $"{Subject} is stopped. Start it with 'akkaha node run'. {Elsewhere}"
            : DaemonLock.IsHeld(data) && node.Socket is not null ? Starting
            : null;
    }

    /// <summary>The state of a unit, given its properties as <c>systemctl show</c> prints them.</summary>
    public static string? OfUnit(string properties)
    {
        var lines = properties.Split('\n', StringSplitOptions.TrimEntries);
        string? Of(string name) => lines.Select(line => line.Split('=')).FirstOrDefault(p => p[0] == name)?[^1];
        return (Of("ActiveState"), Of("SubState"), Of("NRestarts")) switch
        {
            ("inactive", _, _) => $"{Subject} is stopped. Run 'systemctl start akkaha'. {Elsewhere}",
            ("failed", _, _) => $"{Subject} has failed. {Journal}",
            ("deactivating", _, _) => $"{Subject} is stopping. {Elsewhere}",
            ("activating", not "auto-restart", "0") => Starting,
            ("activating", _, _) => $"{Subject} has failed, and systemd is starting it again. {Journal}",
            _ => null,
        };
    }
}
