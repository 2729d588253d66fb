using AkkaHa.Cli.Commands.Guests;
using AkkaHa.Cli.Setup;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Storage;
using AkkaHa.Node.Drills;
using AkkaHa.Node.Embedding;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Drills;

/// <summary>Adds a canary. <paramref name="config"/> defines the storages; null for the local node's.</summary>
internal sealed class NewCanary(OperatorClient client, NodeEndpoint endpoint, FileInfo? config)
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(5);

    private readonly string _file = config?.FullName ?? NodeOption.DefaultFile;

    public async Task AddAsync(ResourceId id, DiskDefinition disk, NodeName? node)
    {
        var hasPlatform = Plugins.BuiltIn.Drivers.Exists(d => d.Setup is IClusterPlatform && d.Setup.IsPresent);
        var needsSettings = hasPlatform || !Path.IsPathRooted(disk.Path) || DiskPath.IsDevice(disk.Path);
        var settings = needsSettings && File.Exists(_file) ? SettingsReader.ReadFile(_file) : null;
        List<StorageDefinition> storages = [.. settings?.Storages.Values.Select(s => s.Definition) ?? []];
        var creation = hasPlatform && settings?.DefaultDriver.Setup is IClusterPlatform platform
            ? OnPlatformAsync(settings, platform, id, disk.Storage, node)
            : CanaryFactory.OnDiskAsync(id, disk, node, storages, SystemClock.Instance);
        var addition = await creation.ConfigureAwait(false);
        await OperatorCommand.PrintCommit(client.Ask(endpoint, addition)).ConfigureAwait(false);
    }

    /// <summary>Starts a canary on a node, unless the cluster has one. Returns the exit code.</summary>
    public async Task<int> EnsureAsync(NodeName node, CancellationToken stop)
    {
        var known = (await client.Resources(endpoint, null).ConfigureAwait(false)).Resources;
        var id = known.Find(guest => guest is { Removed: false, Definition.IsCanary: true })?.Id;
        if (id is null)
        {
            var status = await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false);
            node = status.Nodes.Find(n => n.Zone?.Value == node.Value && n.Condition == "online")?.Name ?? node;
            var settings = SettingsReader.ReadFile(_file);
            var disk = CanaryFactory.DefaultDisk(settings) ?? throw new FormatException(CanaryFactory.NoDisk);
            id = CanaryFactory.FreeId(known, settings);
            await AddAsync(id.Value, disk, node).ConfigureAwait(false);
        }
        else if (!known.Exists(guest => guest.Id == id && guest.IsWanted))
        {
            await OperatorCommand.Commit(client, endpoint, new SetRequested(id.Value, RequestedState.Started))
                .ConfigureAwait(false);
        }

        return await WaitOption.Until(StartTimeout, client, endpoint, id.Value, RequestedState.Started, stop)
            .ConfigureAwait(false);
    }

    private async Task<Submit> OnPlatformAsync(
        NodeSettings settings, IClusterPlatform platform, ResourceId id, string storage, NodeName? node)
    {
        var storages = settings.Storages.Keys.Union(platform.ReplicatedStorages()).ToList();
        var isNode = settings.Nodes.ContainsKey(node ?? settings.Node);
        if (id.Kind != ResourceKind.Vm || !storages.Contains(storage) || !isNode)
        {
            throw new FormatException("A canary needs an id vm:N, a node of the cluster, and a shared or ZFS storage "
                + $"({string.Join(", ", storages.DefaultIfEmpty("there is none"))}).");
        }

        // Nothing is created unless the cluster answers.
        await client.Resources(endpoint, null).ConfigureAwait(false);
        return await CanaryFactory.OnPlatformAsync(
            platform, settings.SetupHost(), id, storage, node, () => client.Ask(endpoint, FoundGuestsRequest.Instance))
            .ConfigureAwait(false);
    }
}
