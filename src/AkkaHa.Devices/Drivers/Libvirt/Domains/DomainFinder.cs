using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Pacemaker;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>Finds the domains that AkkaHa does not manage, running or not, and prepares their adoption.</summary>
internal sealed class DomainFinder(DomainClient client, LibvirtFiles files, DomainSummary summary, DomainStore store)
    : IGuestFinder
{
    private const int ReadAtOnce = 4;

    public async Task<IReadOnlyList<FoundGuest>> FindAsync(
        IReadOnlySet<Guid> known, CancellationToken cancellationToken = default)
    {
        var domains = await client.ListAsync().ConfigureAwait(false);
        List<FoundGuest?> found = [];
        var unknown = domains.ExceptBy(known, domain => domain.Key).Where(domain => !Platforms.IsTrial(domain.Value));
        foreach (var some in unknown.Chunk(ReadAtOnce))
        {
            cancellationToken.ThrowIfCancellationRequested();
            var reading = some.Select(domain => DescribeAsync(domain.Key, domain.Value));
            found.AddRange(await Task.WhenAll(reading).ConfigureAwait(false));
        }

        return [.. found.OfType<FoundGuest>().OrderBy(guest => guest.Name, StringComparer.Ordinal)];
    }

    public async Task<HandOverOutcome> HandOverAsync(
        Guid guest, HandOverStep step, CancellationToken cancellationToken = default)
    {
        try
        {
            if (await client.ReadAsync(guest).ConfigureAwait(false) is not { } local || IsGenerated(local))
                return new HandOverOutcome(null);
            if (step == HandOverStep.Hold)
                return await HoldAsync(guest, local, cancellationToken).ConfigureAwait(false);
            if (step == HandOverStep.GiveBack)
                await client.SetAutostartAsync(guest, isOn: true).ConfigureAwait(false);
            else if (!local.IsPersistent)
                await client.DefineAsync(local.Xml).ConfigureAwait(false);
            return new HandOverOutcome(null);
        }
        catch (IOException e)
        {
            return new HandOverOutcome(e.Message);
        }
    }

    private async Task<HandOverOutcome> HoldAsync(Guid uuid, LocalDomain local, CancellationToken cancellationToken)
    {
        if (PacemakerHost.ResourceOf(local.Name) is { } resource)
            return new HandOverOutcome($"Pacemaker manages it as {resource}. Run: akkaha pacemaker switch-over");
        var guest = await store.CaptureAsync(uuid, local.Name, cancellationToken).ConfigureAwait(false);
        if ((SavedState(local) ?? guest?.Driver!.BoundBecause) is { } obstacle)
            return new HandOverOutcome(obstacle.TrimEnd('.'));
        if (local.HasAutostart)
            await client.SetAutostartAsync(uuid, isOn: false).ConfigureAwait(false);
        return new HandOverOutcome(null, local.HasAutostart) { Guest = guest };
    }

    private async Task<FoundGuest?> DescribeAsync(Guid uuid, string name)
    {
        try
        {
            if (await client.ReadAsync(uuid).ConfigureAwait(false) is not { } local)
                return null;

            // Enough for the other nodes' checks. Snapshots and firmware state are read at adoption.
            var bundle = new DomainBundle(local.Xml, local.LiveDevices ?? [], [], [], [], local.HasAutostart)
            {
                StateSharing = new FirmwareState(files, DomainElements.Parse(local.Xml)).Sharing(null),
            };
            foreach (var address in HostDevices.PciAddresses(bundle.Effective()))
                bundle.PciModels[address] = HostDevices.PciModel(address) ?? "unknown";
            var guest = await summary.DescribeAsync(uuid, bundle).ConfigureAwait(false);
            var id = FoundGuest.IdOf(name);
            guest = guest with { Id = id ?? guest.Id };
            return IsGenerated(local)
                ? new FoundGuest(name, guest with { Driver = null }) { HasId = id is not null, IsPartial = true }
                : new FoundGuest(name, guest)
                {
                    HasId = id is not null,
                    IsOff = !local.IsActive,
                    Exemption = local.Exemption?.Reason,
                    IsInstaller = local.Exemption is { IsInstaller: true },
                    Changes = [.. ChangesTo(local)],
                    Obstacle = SavedState(local) ?? guest.Driver!.BoundBecause,
                };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var unread = new ResourceDefinition(ResourceId.Vm(1), uuid, name, 0, 0, []);
            return new FoundGuest(name, unread) { Obstacle = e.Message.TrimEnd('.') + "." };
        }
    }

    private IEnumerable<string> ChangesTo(LocalDomain local)
    {
        if (!local.IsPersistent)
            yield return "The transient domain becomes persistent.";
        if (local.HasAutostart)
            yield return "Autostart is turned off; 'akkaha remove' turns it on again.";
        yield return "<metadata> gets an <akkaha:guest> element. The rest of the XML stays as it is.";
        foreach (var (role, path) in new FirmwareState(files, DomainElements.Parse(local.Xml)).Paths)
            yield return $"The cluster replicates its {role} ({path}).";
    }

    private static string? SavedState(LocalDomain local) => local.HasManagedSave
        ? "It has saved memory that only this host can restore. Run 'virsh start' or 'virsh managedsave-remove' first."
        : null;

    // AkkaHa generated it from a hardware record, with this node's name and a token on QEMU's command line.
    private static bool IsGenerated(LocalDomain local) =>
        !local.IsPersistent && DomainElements.Parse(local.Xml).Descendants()
            .Any(element => element.Name.LocalName == "arg" && LibvirtProcess.IsNodeArgument(element.Get("value")));
}
