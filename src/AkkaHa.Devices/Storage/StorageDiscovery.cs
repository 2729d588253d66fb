using System.Text.Json;
using System.Text.Json.Nodes;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage.Ceph;

namespace AkkaHa.Devices.Storage;

/// <summary>Finds the shared storages that this host already has. It changes nothing.</summary>
internal static class StorageDiscovery
{
    private const string KeyringPrefix = "ceph.client.";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    private static readonly string[] _sharedTypes =
        ["nfs", "nfs4", "cifs", "smb3", "ceph", "fuse.ceph-fuse", "glusterfs", "fuse.glusterfs", "gfs2", "ocfs2"];

    /// <summary>Whether all hosts that mount a file system of this type from one source see the same files.</summary>
    public static bool IsSharedType(string type) => _sharedTypes.Contains(type);

    /// <summary>The mount points of writable shared file systems.</summary>
    public static IEnumerable<string> SharedMounts(IEnumerable<MountEntry> mounts) => mounts
        .Where(entry => entry.Mount.Point != "/" && IsSharedType(entry.Mount.Type))
        .Where(entry => !entry.IsReadOnly && entry.Options.Contains("rw"))
        .Select(entry => entry.Mount.Point)
        .Distinct();

    /// <summary>
    /// The RBD pools that a keyring in Ceph's configuration directory can read. Admin is the last choice.
    /// </summary>
    public static async Task<IReadOnlyList<CephAccess>> CephPoolsAsync(string directory, IToolRunner tools)
    {
        var config = Path.Combine(directory, "ceph.conf");
        if (!File.Exists(config) || ToolPath.Find("ceph") is null)
            return [];
        var logins =
            from keyring in Directory.GetFiles(directory, KeyringPrefix + "?*.keyring").Order(StringComparer.Ordinal)
            let user = Path.GetFileNameWithoutExtension(keyring)[KeyringPrefix.Length..]
            orderby user == "admin"
            select new CephAccess("") { User = user, Keyring = keyring, ConfigFile = config };
        var pools = await Task.WhenAll(logins.Select(login => PoolsOfAsync(login, tools))).ConfigureAwait(false);
        return [.. pools.SelectMany(ofUser => ofUser).DistinctBy(pool => pool.Pool)];
    }

    private static async Task<List<CephAccess>> PoolsOfAsync(CephAccess login, IToolRunner tools)
    {
        string[] arguments =
        [
            "--conf", login.ConfigFile!, "--id", login.User!, "--keyring", login.Keyring!,
            "--format", "json", "osd", "pool", "application", "get",
        ];
        var listed = await tools.RunAsync(new ToolCommand("ceph", arguments, Timeout)).ConfigureAwait(false);
        List<CephAccess> readable = [];
        foreach (var pool in listed.Succeeded ? RbdPools(listed.Output) : [])
        {
            var storage = new StorageDefinition(pool, StorageType.Rbd, "", true) { Ceph = login with { Pool = pool } };
            if (await StorageCheck.ProblemAsync(storage, tools).ConfigureAwait(false) is null)
                readable.Add(storage.Ceph);
        }

        return readable;
    }

    private static List<string> RbdPools(string json)
    {
        try
        {
            var pools = JsonNode.Parse(json) as JsonObject ?? [];
            return [.. from pool in pools where (pool.Value as JsonObject)?["rbd"] is not null select pool.Key];
        }
        catch (JsonException)
        {
            return [];
        }
    }
}
