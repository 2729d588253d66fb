using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Doctor;

/// <summary>Asks this host's daemon on behalf of doctor's checks.</summary>
internal sealed class ClusterQueries(NodeSettings settings) : IClusterQueries
{
    public async Task<ImmutableList<ResourceDefinition>> GuestsAsync() =>
        (await Ask((client, endpoint) => client.Resources(endpoint, null)).ConfigureAwait(false)).Resources
            .ConvertAll(guest => guest.Definition);

    public async Task<IEnumerable<Finding>> ReadinessAsync(ImmutableList<ResourceDefinition> guests)
    {
        var report = await Ask((client, endpoint) => client.Ask(endpoint, new ReadinessRequest(guests)))
            .ConfigureAwait(false);
        return
        [
            .. report.Nodes.SelectMany(node => node.CannotRun, (node, guest) =>
                new Finding(true, $"{node.Node} cannot run {guest.Key}: {guest.Value}.")),
            .. report.Silent.Select(node =>
                new Finding(false, $"{node} has not checked the guests.") { IsOpen = true }),
        ];
    }

    public async Task<T> Ask<T>(Func<OperatorClient, NodeEndpoint, Task<T>> query)
    {
        var endpoint = NodeEndpoint.Of(settings);
        await using var client = OperatorClient.Start(endpoint);
        try
        {
            return await query(client, endpoint).ConfigureAwait(false);
        }
        catch (OperatorException e)
        {
            throw new ClusterQueryException(e);
        }
    }
}
