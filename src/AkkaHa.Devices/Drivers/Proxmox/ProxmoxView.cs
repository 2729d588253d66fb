using System.Collections.Immutable;
using System.Text.Json;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory.Proxmox;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>
/// A guest's configuration file, without snapshots and pending changes. Only the node in whose directory it is can
/// start the guest. The version changes with each write.
/// </summary>
internal sealed record ProxmoxConfig(
    ResourceId Id, string Node, long Version, ImmutableSortedDictionary<string, string> Keys)
{
    /// <summary>Whether it may name a resource mapping. The mappings are read only then.</summary>
    public bool MayUseMappings { get; } = Keys.Any(setting =>
        setting.Key.StartsWith("virtiofs", StringComparison.Ordinal)
        || setting.Value.Contains("mapping=", StringComparison.Ordinal));

    public bool MayUseCustomCpu => Keys.GetValueOrDefault("cpu", "").Contains("custom-", StringComparison.Ordinal);

    /// <summary>The operation that has locked the guest, such as <c>backup</c>.</summary>
    public string? Lock => Keys.GetValueOrDefault("lock");

    /// <summary>When a configuration with a lock was last written.</summary>
    internal DateTimeOffset? WrittenAt { get; init; }

    /// <summary>Ignores the lock of a hibernated guest: no operation holds it, and the guest starts with it.</summary>
    internal bool IsLocked => Lock is not (null or "suspended");

    /// <summary>
    /// Whether the operation that set its lock may leave the disks unusable if it is interrupted, as a rollback or an
    /// import does. So may one that a later Proxmox adds.
    /// </summary>
    internal bool MayBeIncomplete => IsLocked && !MayBeMounted
        && Lock is not ("backup" or "migrate" or "snapshot" or "snapshot-delete" or "suspending");

    /// <summary>Whether the operation that set its lock holds mounts of its volumes, which outlive the guest.</summary>
    internal bool MayBeMounted =>
        (Id.Kind, Lock) is (_, "mounted" or "fstrim" or "disk") or (ResourceKind.Ct, "backup");

    /// <summary>Whether it is a placeholder, or still names the disks of a clone's source.</summary>
    internal bool IsBeingCreated => Lock is "create" or "clone";

    internal bool IsTemplate => ProxmoxFile.IsOn(Keys.GetValueOrDefault("template"));

    internal string? Hookscript => Keys.GetValueOrDefault("hookscript");
}

/// <summary>
/// A snapshot of pmxcfs. <c>Self</c> is this node's name in Proxmox, <c>Online</c> has the addresses of corosync's
/// members by name, and <c>HaResources</c> are those of ha-manager.
/// </summary>
internal sealed record ProxmoxView(
    string Self,
    bool IsQuorate,
    IReadOnlyDictionary<string, string> Online,
    IReadOnlyDictionary<ResourceId, ProxmoxConfig> Guests,
    IReadOnlyDictionary<string, ProxmoxStorage> Storages,
    ImmutableList<ProxmoxSection> Replications,
    ImmutableList<ProxmoxSection> HaResources)
{
    public CorosyncTiming Corosync { get; init; } = CorosyncTiming.Parse([]);

    /// <summary>The kinds of guests that every node, online or not, guards without a hookscript.</summary>
    public IReadOnlySet<ResourceKind> GuardedKinds { get; init; } = new HashSet<ResourceKind>();

    /// <inheritdoc cref="HaLocks.IsPinned" />
    public bool HasGoneIn { get; init; }

    /// <inheritdoc cref="ProxmoxHost.IsHaManagerMasked" />
    public bool IsHaManagerMasked { get; init; }

    /// <summary>The names of all nodes, online or not.</summary>
    public IReadOnlyList<string> Members { get; init; } = [];

    /// <summary>The administrator's own CPU models.</summary>
    public ImmutableList<ProxmoxSection> CpuModels { get; init; } = [];

    /// <summary>This node's entries of the resource mappings.</summary>
    public ILookup<Mapping, ProxmoxValue> Mappings { get; init; } = ResourceMappings.None;

    /// <summary>Reads pmxcfs.</summary>
    /// <param name="host">The host.</param>
    /// <param name="earlier">A view whose unchanged configurations are reused.</param>
    /// <param name="only">The guest whose configuration is read; null for all.</param>
    /// <exception cref="IOException">It is not mounted.</exception>
    public static ProxmoxView Read(ProxmoxHost host, ProxmoxView? earlier = null, ResourceId? only = null)
    {
        try
        {
            using var list = JsonDocument.Parse(File.ReadAllText(host.Etc + "/.members"));
            var root = list.RootElement;
            var self = root.GetProperty("nodename").ToString();
            List<string> members =
                [.. Entries(root, "nodelist").Select(node => node.Name).Union([self]).Order(StringComparer.Ordinal)];
            var guests = ReadGuests(host, earlier, only).ToDictionary(guest => guest.Id);
            return new(
                self,
                // The key is also missing on a cluster node whose pmxcfs has not reached corosync since its start.
                root.TryGetProperty("cluster", out var cluster)
                    ? cluster.GetProperty("quorate").GetInt32() == 1
                    : !File.Exists(host.Etc + "/corosync.conf"),
                Entries(root, "nodelist").Where(node => node.Value.GetProperty("online").GetInt32() == 1).ToDictionary(
                    node => node.Name, node => node.Value.TryGetProperty("ip", out var ip) ? ip.ToString() : node.Name),
                guests,
                ProxmoxFile.Storages(ProxmoxHost.Lines(host.Etc + "/storage.cfg").Prepend("\tpath /var/lib/vz")
                    .Prepend("dir: local")),
                ProxmoxFile.Sections(ProxmoxHost.Lines(host.Etc + "/replication.cfg")),
                ProxmoxFile.Sections(ProxmoxHost.Lines(host.Etc + "/ha/resources.cfg")))
            {
                Corosync = CorosyncTiming.Parse(ProxmoxHost.Lines(host.Etc + "/corosync.conf")),
                HasGoneIn = new HaLocks(host).IsPinned,
                IsHaManagerMasked = host.IsHaManagerMasked,
                Members = members,
                Mappings = guests.Values.Any(guest => guest.MayUseMappings)
                    ? ResourceMappings.Read(host, self)
                    : ResourceMappings.None,
                CpuModels = guests.Values.Any(guest => guest.MayUseCustomCpu)
                    ? ProxmoxFile.Sections(ProxmoxHost.Lines(host.Etc + "/virtual-guest/cpu-models.conf"))
                    : [],
                GuardedKinds = GuardMarks.OfAll(host, members),
            };
        }
        catch (Exception e) when (e is IOException or JsonException or UnauthorizedAccessException)
        {
            throw new IOException($"{host.Etc} cannot be read ({e.Message}). See: systemctl status pve-cluster", e);
        }
    }

    public bool IsHaManaged(ResourceId id) =>
        HaResources.Exists(each => each.Name == ProxmoxHost.Vmid(id) && each.Property("state") != "ignored");

    /// <summary>Whether Proxmox's own HA daemons have the guest, and can act on it.</summary>
    public bool HasOtherManager(ResourceId id) => IsHaManaged(id) && !HasGoneIn && !IsHaManagerMasked;

    internal IEnumerable<ProxmoxSection> JobsOf(ResourceId id) => Replications.Where(job =>
        job.Name.Split('-')[0] == ProxmoxHost.Vmid(id) && job.Property("remove_job") is null);

    /// <summary>
    /// Whether a job still points at the guest's own node, as after a failover. Proxmox reverses it when that node next
    /// lists its jobs. Until then, a migration back fails, or copies the disks in full under new names.
    /// </summary>
    internal bool HasUnreversedJob(ProxmoxConfig config) =>
        JobsOf(config.Id).Any(job => job.Property("target") == config.Node);

    /// <summary>The job that replicates a guest to a node, or will once it is reversed.</summary>
    internal ProxmoxSection? JobTo(string node, ProxmoxConfig config) => JobsOf(config.Id).FirstOrDefault(
        job => job.Property(job.Property("target") == config.Node ? "source" : "target") == node);

    internal ProxmoxConfig? Local(ResourceId id) =>
        Guests.TryGetValue(id, out var config) && config.Node == Self ? config : null;

    internal bool IsElsewhere(ResourceId id) => Guests.ContainsKey(id) && Local(id) is null;

    private static IEnumerable<ProxmoxConfig> ReadGuests(ProxmoxHost host, ProxmoxView? earlier, ResourceId? only)
    {
        using var list = JsonDocument.Parse(File.ReadAllText(host.Etc + "/.vmlist"));
        foreach (var entry in Entries(list.RootElement, "ids"))
        {
            var kind = entry.Value.GetProperty("type").ValueEquals("qemu") ? "vm" : "ct";
            if (!ResourceId.TryParse($"{kind}:{entry.Name}", out var id) || (only ?? id) != id)
                continue;
            var node = entry.Value.GetProperty("node").ToString();
            var version = entry.Value.GetProperty("version").GetInt64();
            var known = earlier?.Guests.GetValueOrDefault(id);
            yield return known is not null && (known.Node, known.Version) == (node, version)
                ? known
                : FollowConfig(host, id, node, version);
        }
    }

    // A migration may have moved the file since the list was read.
    private static ProxmoxConfig FollowConfig(ProxmoxHost host, ResourceId id, string listedNode, long version)
    {
        try
        {
            return ReadConfig(host, id, listedNode, version);
        }
        catch (FileNotFoundException)
        {
            var nodes = new DirectoryInfo(host.Etc + "/nodes").EnumerateDirectories().Select(each => each.Name);
            if (nodes.FirstOrDefault(node => File.Exists(host.ConfigOf(id, node))) is not { } newNode)
                throw;
            return ReadConfig(host, id, newNode, version);
        }
    }

    private static ProxmoxConfig ReadConfig(ProxmoxHost host, ResourceId id, string node, long version)
    {
        var path = host.ConfigOf(id, node);
        var current = File.ReadLines(path).TakeWhile(line => !line.StartsWith('['));
        var config = new ProxmoxConfig(id, node, version, ProxmoxFile.Guest(current));
        return config.IsLocked ? config with { WrittenAt = File.GetLastWriteTimeUtc(path) } : config;
    }

    private static List<JsonProperty> Entries(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out var child) ? [.. child.EnumerateObject()] : [];
}
