using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Drivers.Qemu;

internal sealed class QemuSetup : DriverSetup
{
    public override bool IsOffered => true;

    public override bool IsPresent => true;

    public override string ProgramPurpose => "runs the guests";

    /// <summary>Checks that guests can attach to this host's bridges, and lists those that would run as root.</summary>
    public override async Task<IEnumerable<Finding>> CheckGuestsAsync(SetupHost host, IClusterQueries cluster)
    {
        try
        {
            var guests = await cluster.GuestsAsync().ConfigureAwait(false);
            var access = new BridgeAccess();
            return
            [
                .. guests.SelectMany(guest => guest.Hardware.Nics).Select(nic => nic.Bridge)
                    .Where(bridge => bridge != NicDefinition.UserNetwork)
                    .Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)
                    .Select(bridge => access.Problem(bridge) is { } problem
                        ? new Finding(true, $"Guests on bridge {bridge} cannot start here: {problem}")
                        : new Finding(false, $"Guests can attach to bridge {bridge}.")),
                .. Privileged(host.Node.Options<QemuDriverOptions>().User, guests),
            ];
        }
        catch (ClusterQueryException)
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
