using System.Net;
using System.Net.Sockets;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>
/// Drops the packets that could carry a held guest's writes. The kernel retransmits those when the network returns,
/// perhaps after the guest was recovered elsewhere.
/// </summary>
/// <remarks>
/// The kernel's NFS client reconnects by itself, so all of its traffic is dropped. A frozen process cannot, so only its
/// own connections are: the host's Ceph daemons and other Ceph clients keep working. The rules are in two tables. The one
/// that this process owns survives a firewall's <c>flush ruleset</c>, and the other survives this process.
/// </remarks>
/// <param name="name">Distinguishes the tables from those of lab machines that share a network namespace.</param>
/// <param name="servers">The NFS servers.</param>
/// <param name="connections">The connections of the frozen processes.</param>
internal sealed class StorageFilter(string name, IReadOnlyList<NfsServer> servers, IReadOnlyList<TcpSocket> connections)
    : IDisposable
{
    // The range of sunrpc.min_resvport and max_resvport.
    private const string ReservedPorts = "665-1023";

    private Nftables? _nftables;
    private (string Owned, string Plain) _installed = ("", "");

    private string Owned => $"akkaha-hold-{name}-owned";

    private string Plain => $"akkaha-hold-{name}";

    // Null unless this is a seal.
    private IReadOnlyList<string>? SealRules { get; init; }

    private IEnumerable<string> Rules => SealRules ??
        servers.Select(server => $"tcp dport {server.Port} drop").Distinct()
            .Concat(servers.Select(server => $"{Destination(server.Address)} tcp sport {ReservedPorts} drop"))
            .Concat(connections.Count == 0 ? [] : [$"tcp sport . tcp dport {{ {string.Join(", ", PortPairs)} }} drop"]);

    private IEnumerable<string> PortPairs =>
        connections.Select(socket => $"{socket.LocalPort} . {socket.RemotePort}").Distinct();

    /// <summary>
    /// A filter for all TCP connections that this host opens, whichever client has them. Those of the cluster keep
    /// working, and so does a login to the host.
    /// </summary>
    public static StorageFilter Seal(string name, IReadOnlyList<int> clusterPorts)
    {
        var listening = TcpSocket.Tables.Select(table => $"/proc/net/{table}").Where(File.Exists)
            .SelectMany(table => TcpSocket.Read(File.ReadLines(table))).Where(socket => socket.Listens);
        var served = listening.Select(socket => socket.LocalPort).Union(clusterPorts);
        var rule = $"tcp sport != {{ {string.Join(", ", served)} }} "
            + $"tcp dport != {{ {string.Join(", ", clusterPorts)} }} drop";
        return new(SealName(name), [], []) { SealRules = [rule] };
    }

    /// <summary>Why this host could not install the rules; null if it could. Changes nothing.</summary>
    public static string? Problem()
    {
        try
        {
            using var nftables = new Nftables(isDryRun: true);
            using var sample = new StorageFilter("check", [new NfsServer(IPAddress.Loopback, 2049)], []);
            nftables.Run(sample.Table(sample.Owned, "flags owner"));
            return null;
        }
        catch (IOException e)
        {
            return e.Message;
        }
    }

    /// <summary>Whether a process that has died has left its table behind.</summary>
    public static bool IsLeftOver(string name) => HasTable(name) || HasTable(SealName(name));

    private static string SealName(string name) => name + "-seal";

    private static bool HasTable(string name)
    {
        try
        {
            using var filter = new StorageFilter(name, [], []) { _nftables = new Nftables() };
            return filter.List(filter.Plain).Length > 0;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Whether the pending writes to a file of this host cannot leave it.</summary>
    /// <param name="path">The file.</param>
    /// <param name="address">The server to which they were sent; null if that is unknown.</param>
    public bool Covers(string path, string? address) =>
        NfsServer.Of(path) is { } server && servers.Contains(server)
        && (address is null || (IPAddress.TryParse(address, out var sentTo) && sentTo.Equals(server.Address)));

    /// <exception cref="IOException">The rules could not be installed.</exception>
    public void Install()
    {
        if (!Rules.Any())
            return;
        _nftables = new Nftables();
        _nftables.Run(Table(Owned, "flags owner") + Deletion(Plain) + Table(Plain));
        _installed = (List(Owned), List(Plain));
    }

    /// <summary>Checks the rules, and restores the table that a firewall has removed.</summary>
    /// <exception cref="IOException">They are not in place.</exception>
    public void Verify()
    {
        if (_nftables is null)
            return;
        if (List(Owned) != _installed.Owned)
            throw new IOException($"the table {Owned} has changed");
        if (!IsPlainIntact())
            _nftables.Run(Deletion(Plain) + Table(Plain));
    }

    /// <summary>Removes the rules.</summary>
    /// <exception cref="IOException">They could not be removed.</exception>
    public void Lift()
    {
        if (_nftables is null)
            return;
        // A connection without an inode has lost its process, and nobody waits for what it still has to send.
        Drop(socket => socket.Inode == 0);
        // Closing the connection would not do: a child process may have inherited it.
        if (_installed.Owned.Length > 0)
            _nftables.Run(Deletion(Plain) + $"delete table inet {Owned}");
        Dispose();
        // TCP has backed off for up to two minutes by now. The clients reconnect at once, and send their requests again.
        Drop(socket => UnsentWrites.IsOfStorage(socket.RemotePort));
        var toServers = servers.SelectMany(server => TcpConnection.To(new(server.Address, server.Port))).ToList();
        foreach (var connection in toServers)
            connection.Drop();
    }

    /// <summary>Disconnects, as the death of this process would. The plain table stays.</summary>
    public void Dispose()
    {
        _nftables?.Dispose();
        _nftables = null;
    }

    private static string Destination(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6
        ? $"ip6 daddr {new IPAddress(address.GetAddressBytes())}"
        : $"ip daddr {address}";

    // Adding it first makes the deletion succeed without it too.
    private static string Deletion(string table) => $"add table inet {table}\ndelete table inet {table}\n";

    private void Drop(Func<TcpSocket, bool> matches)
    {
        var ends = connections.Select(socket => (socket.Local, socket.Remote)).ToHashSet();
        var found = TcpConnection.Where(socket => ends.Contains((socket.Local, socket.Remote)) && matches(socket));
        foreach (var connection in found.ToList())
            connection.Drop();
    }

    private bool IsPlainIntact()
    {
        try
        {
            return List(Plain) == _installed.Plain;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private string List(string table) => _nftables!.Run($"list table inet {table}");

    private string Table(string table, string flags = "") => $$"""
        table inet {{table}} {
          {{flags}}
          chain output {
            type filter hook output priority raw
            {{string.Join('\n', Rules)}}
          }
        }

        """;
}
