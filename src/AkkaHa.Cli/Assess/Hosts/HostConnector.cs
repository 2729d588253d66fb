using System.Collections.Concurrent;
using System.Net;
using System.Net.NetworkInformation;
using System.Text;
using AkkaHa.Cli.Assess.Managers;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Cli.Assess.Hosts;

/// <summary>Starts this program on hosts: directly on this one, and as root over SSH on others.</summary>
/// <param name="proxmox">Has the host keys of its nodes.</param>
/// <param name="canAsk">Whether ssh may prompt.</param>
/// <param name="isInstalled">Whether all hosts have the program, so that it need not be sent.</param>
internal sealed class HostConnector(ProxmoxHost proxmox, bool canAsk, bool isInstalled = false) : IDisposable
{
    private readonly ReadOnlyMemory<byte> _archive = isInstalled ? default : ProgramArchive.Create();
    private readonly ConcurrentBag<HostSession> _sessions = [];
    private readonly SemaphoreSlim _terminal = new(canAsk ? 1 : int.MaxValue);

    /// <summary>Returns the way to send a line to the host's <see cref="HostInspector"/> and get its answer.</summary>
    /// <exception cref="IOException">The host cannot be reached.</exception>
    public async Task<AskHost> ConnectAsync(Member host, CancellationToken stop)
    {
        var script = isInstalled ? HostSession.InstalledScript : HostSession.Script(_archive.Length);
        HostSession session;
        // ssh may ask for a password, or about a host key.
        await _terminal.WaitAsync(stop).ConfigureAwait(false);
        try
        {
            session = IsThisHost(host.Address) ? new("sh", ["-c", script]) : new("ssh", Ssh(host, script));
            _sessions.Add(session);
            await session.OpenAsync(stop).ConfigureAwait(false);
        }
        finally
        {
            _terminal.Release();
        }

        if (!isInstalled)
            await session.ExchangeAsync(_archive, stop).ConfigureAwait(false);
        return line => session.ExchangeAsync(Encoding.UTF8.GetBytes(line + "\n"), stop);
    }

    public void Dispose()
    {
        foreach (var session in _sessions)
            session.Dispose();
        _terminal.Dispose();
    }

    private static bool IsThisHost(string address) => Environment.IsPrivilegedProcess
        && (address == Dns.GetHostName() || NetworkInterface.GetAllNetworkInterfaces()
            .SelectMany(link => link.GetIPProperties().UnicastAddresses).Any(own => $"{own.Address}" == address));

    private string[] Ssh(Member host, string script)
    {
        // Proxmox keeps each node's key in a file of its own.
        var known = $"{proxmox.Etc}/nodes/{host.Name}/ssh_known_hosts";
        string[] options =
        [
            "ConnectTimeout=10", "UpdateHostKeys=no", "LogLevel=ERROR", .. canAsk ? [] : (string[])["BatchMode=yes"],
            .. File.Exists(known) ? [$"HostKeyAlias={host.Name}", $"UserKnownHostsFile={known}"] : (string[])[],
        ];
        return ["-T", .. options.Select(option => $"-o{option}"), "--", $"root@{HostText.Bare(host.Address)}", script];
    }
}
