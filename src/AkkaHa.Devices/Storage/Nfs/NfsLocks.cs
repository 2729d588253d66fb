using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using AkkaHa.Core.Model.Disks;

namespace AkkaHa.Devices.Storage.Nfs;

/// <summary>Finds the Linux kernel's NFSv4 clients, and releases those of other hosts.</summary>
internal sealed class NfsLocks(IEnumerable<StorageDefinition> storages, TimeProvider time) : INfsLocks
{
    // The kernel's buffer for the identifier has 64 bytes, including the terminator.
    private const int MaxIdentifierLength = 63;

    private static readonly TimeSpan ScanInterval = TimeSpan.FromSeconds(5);

    private volatile Scan? _last;

    public ImmutableList<NfsClient> OwnClients => Current.Clients;

    /// <summary>The shared storages that are on NFS.</summary>
    public ImmutableList<(StorageDefinition Storage, NfsMount Mount)> Mounted => Current.Mounted;

    private Scan Current => _last is { } last && time.GetElapsedTime(last.At) < ScanInterval ? last : _last = Read();

    /// <summary>The owner string that Linux sends, from the contents of its two files for an identifier.</summary>
    public static string Owner(string version, string hostName, string identifier, string moduleParameter)
    {
        // sysfs adds one newline. A second one was written with the value, and is part of it.
        static string Value(string shown) => shown.EndsWith('\n') ? shown[..^1] : shown;
        var id = Value(identifier) is not ("" or "(null)") and var own ? own : Value(moduleParameter);
        var prefix = id == "" ? "" : $"{id[..Math.Min(id.Length, MaxIdentifierLength)]}/";
        return $"Linux NFSv{version} {prefix}{hostName}";
    }

    public async Task ReleaseAsync(NfsClient client, TimeSpan deadline)
    {
        try
        {
            using var connection = new RpcConnection(IPEndPoint.Parse(client.Server), deadline, time);
            await NfsClientRestart.AnnounceAsync(connection, client).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            throw new IOException($"{client.Server} did not answer in time");
        }
        catch (Exception e) when (e is SocketException or IOException or FormatException)
        {
            throw new IOException($"{client.Server}: {e.Message.TrimEnd('.')}");
        }
    }

    private static string OwnOwner(string version)
    {
        static string Text(string path) => File.Exists(path) ? File.ReadAllText(path) : "";
        return Owner(
            version, Dns.GetHostName(), Text("/sys/fs/nfs/net/nfs_client/identifier"),
            Text("/sys/module/nfs/parameters/nfs4_unique_id"));
    }

    private Scan Read()
    {
        try
        {
            ImmutableList<(StorageDefinition Storage, NfsMount Mount)> mounted =
            [
                .. from storage in storages
                   where storage is { IsShared: true, HasFiles: true }
                   let mount = NfsMount.Of(storage.Path)
                   where mount is not null
                   select (storage, mount),
            ];
            var clients =
                from each in mounted
                where each is { Storage.ReleasesLocks: true, Mount: { IsReleasable: true, Server: not null } }
                let version = each.Mount.Version
                select new NfsClient(each.Storage.Name, $"{each.Mount.Server}", version[^1] - '0', OwnOwner(version));
            return new(time.GetTimestamp(), mounted, [.. clients]);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A shortage of file descriptors must not stop the node's reports.
            return _last ?? new(time.GetTimestamp(), [], []);
        }
    }

    private sealed record Scan(
        long At, ImmutableList<(StorageDefinition, NfsMount)> Mounted, ImmutableList<NfsClient> Clients);
}
