using AkkaHa.Cli.Setup;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Node.Embedding;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Drills;

/// <summary>Adds a canary that the default driver's platform creates.</summary>
internal sealed class PlatformCanary(NodeSettings settings, IClusterPlatform platform)
{
    /// <summary>Null unless this host's default driver has such a platform.</summary>
    public static PlatformCanary? For(FileInfo? config) =>
        Plugins.BuiltIn.Drivers.Exists(driver => driver.Setup is IClusterPlatform && driver.Setup.IsPresent)
        && (config?.FullName ?? NodeOption.DefaultFile) is var file && File.Exists(file)
        && SettingsReader.ReadFile(file) is { DefaultDriver.Setup: IClusterPlatform platform } settings
            ? new(settings, platform)
            : null;

    public async Task Add(OperatorClient client, NodeEndpoint endpoint, ResourceId id, string storage, NodeName? node)
    {
        var storages = settings.Storages.Keys.Union(platform.ReplicatedStorages()).ToList();
        if (id.Kind != ResourceKind.Vm || !storages.Contains(storage) || !settings.Nodes.ContainsKey(node ?? settings.Node))
        {
            throw new FormatException("A canary needs an id vm:N, a node of the cluster, and a shared or ZFS storage "
                + $"({string.Join(", ", storages.DefaultIfEmpty("there is none"))}).");
        }

        await client.Resources(endpoint, null).ConfigureAwait(false);
        var removal = await platform.CreateCanaryAsync(settings.SetupHost(), id, storage, node).ConfigureAwait(false);
        var report = await client.Ask(endpoint, FoundGuestsRequest.Instance).ConfigureAwait(false);
        var guest = report.Nodes.SelectMany(each => each.Guests, (_, found) => found.Definition)
            .FirstOrDefault(each => each.Id == id && each.Driver is not null)
            ?? throw new InvalidOperationException($"The node of {id} does not answer. Remove the VM: {removal}");
        var add = new AddResource(guest with { IsCanary = true }, RequestedState.Started) { Node = guest.Driver!.Source };
        await OperatorCommand.PrintCommit(client.Ask(endpoint, new Submit(add) { TakesOver = true })).ConfigureAwait(false);
    }
}
