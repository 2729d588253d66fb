using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.Qemu;
using AkkaHa.Devices.Network;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary>Whether QEMU may plug the cluster's guests into the bridges of this host, before one of them comes here and fails.</summary>
internal static class BridgeCheck
{
    public static async Task<IReadOnlyList<Finding>> Look(NodeSettings settings)
    {
        if (settings.Self.IsArbiter || !settings.Hypervisor.Has("qemu"))
            return [];
        var endpoint = NodeEndpoint.Of(settings);
        await using var client = OperatorClient.Start(endpoint);
        try
        {
            var reply = await client.Resources(endpoint, null, StatusCommand.Timeout).ConfigureAwait(false);
            var access = new BridgeAccess();
            return [.. reply.Resources.SelectMany(r => r.Definition.Hardware.Nics).Select(nic => nic.Bridge).Where(bridge => bridge != NicDefinition.UserNetwork)
                .Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)
                .Select(bridge => access.Problem(bridge) is { } problem ? new Finding(true, $"Guests of the bridge {bridge} cannot start here: {problem}") : new Finding(false, $"Guests may be plugged into {bridge}."))];
        }
        catch (OperatorException)
        {
            // That nobody answers is told where the cluster is looked at.
            return [];
        }
    }
}
