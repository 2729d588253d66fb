using System.Security.Cryptography;
using AkkaHa.Cli.Commands.Guests;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands.Drills;

/// <summary>Adds a canary. <paramref name="config"/> defines the storages; null for the local node's.</summary>
internal sealed class NewCanary(OperatorClient client, NodeEndpoint endpoint, FileInfo? config)
{
    private const int MemoryMib = 16;
    private const int FirstNumber = 900;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(5);

    /// <summary>A place for a canary's disk, as STORAGE:PATH; null if no storage suits.</summary>
    public static string? DefaultDisk(NodeSettings settings)
    {
        var shared = settings.Storages.Values.Select(s => s.Definition).FirstOrDefault(s => s.KeepsRecords);
        if (settings.DefaultDriver.Setup is not IClusterPlatform platform)
            return shared is null ? null : $"{shared.Name}:{shared.PathOf("akkaha-canary.raw")}";
        return (shared?.Name ?? platform.ReplicatedStorages().ElementAtOrDefault(0)) is { } name ? $"{name}:auto" : null;
    }

    public async Task AddAsync(ResourceId id, DiskDefinition disk, NodeName? node)
    {
        if (PlatformCanary.For(config) is { } platform)
        {
            await platform.Add(client, endpoint, id, disk.Storage, node).ConfigureAwait(false);
            return;
        }

        disk = await NewCanaryDisk.CreateAsync(disk, config).ConfigureAwait(false);
        var uuid = new Guid(RandomNumberGenerator.GetBytes(16));
        var definition = new ResourceDefinition(id, uuid, "canary", MemoryMib, 1, [disk]) { IsCanary = true };
        var add = new AddResource(definition, RequestedState.Started) { Node = node };
        await OperatorCommand.Commit(client, endpoint, add).ConfigureAwait(false);
    }

    /// <summary>Starts a canary on a node, unless the cluster has one. Returns the exit code.</summary>
    public async Task<int> EnsureAsync(NodeName node, CancellationToken stop)
    {
        var known = (await client.Resources(endpoint, null).ConfigureAwait(false)).Resources;
        var id = known.Find(guest => guest is { Removed: false, Definition.IsCanary: true })?.Id;
        if (id is null)
        {
            var settings = SettingsReader.ReadFile(config?.FullName ?? NodeOption.DefaultFile);
            var disk = (settings.Self.IsArbiter ? null : DefaultDisk(settings)) ?? throw new FormatException(
                "--canary needs a host with a shared or replicated storage. Run this on one, or see: akkaha drill canary --help");
            var taken = known.Select(guest => guest.Id.Number)
                .Concat((settings.DefaultDriver.Setup as IClusterPlatform)?.GuestNumbers() ?? []).ToHashSet();
            id = ResourceId.Vm(Enumerable.Range(FirstNumber, taken.Count + 1).First(number => !taken.Contains(number)));
            await AddAsync(id.Value, Input.Disk(disk), node).ConfigureAwait(false);
        }
        else if (!known.Exists(guest => guest.Id == id && guest.IsWanted))
        {
            await OperatorCommand.Commit(client, endpoint, new SetRequested(id.Value, RequestedState.Started))
                .ConfigureAwait(false);
        }

        return await WaitOption.Until(StartTimeout, client, endpoint, id.Value, RequestedState.Started, stop)
            .ConfigureAwait(false);
    }
}
