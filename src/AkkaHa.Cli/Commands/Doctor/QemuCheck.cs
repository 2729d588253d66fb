using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Hypervisors.Qemu;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands.Doctor;

/// <summary>Checks that guests can attach to this host's bridges, and lists those that would run as root.</summary>
internal static class QemuCheck
{
    public static async Task<IReadOnlyList<Finding>> Run(NodeSettings settings)
    {
        if (settings.Self.IsArbiter || !settings.Hypervisor.Has("qemu"))
            return [];
        var endpoint = NodeEndpoint.Of(settings);
        await using var client = OperatorClient.Start(endpoint);
        try
        {
            var reply = await client.Resources(endpoint, null).ConfigureAwait(false);
            var access = new BridgeAccess();
            return
            [
                .. reply.Resources.SelectMany(r => r.Definition.Hardware.Nics).Select(nic => nic.Bridge)
                    .Where(bridge => bridge != NicDefinition.UserNetwork)
                    .Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)
                    .Select(bridge => access.Problem(bridge) is { } problem
                        ? new Finding(true, $"Guests on bridge {bridge} cannot start here: {problem}")
                        : new Finding(false, $"Guests can attach to bridge {bridge}.")),
                .. Privileged(settings.Hypervisor.QemuUser, reply.Resources.Select(r => r.Definition)),
            ];
        }
        catch (OperatorException)
        {
            // The other checks already report that the daemon does not answer.
            return [];
        }
    }

    private static IEnumerable<Finding> Privileged(string? user, IEnumerable<ResourceDefinition> guests)
    {
        if (user is null || !Environment.IsPrivilegedProcess)
            return [];
        if (QemuUser.Problem(user) is { } problem)
            return [new Finding(user != QemuUser.Auto, $"QEMU cannot drop root: {problem}.") { IsOpen = true }];
        return
            from guest in guests
            let cause = QemuUser.Exemption(guest.Disks.Select(disk => disk.Path), guest.Hardware.ExtraArguments)
            where cause is not null
            select new Finding(false, $"The QEMU of {guest.Id} runs as root because of '{cause}'.") { IsOpen = true };
    }
}
