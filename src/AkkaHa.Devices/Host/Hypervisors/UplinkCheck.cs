using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Host.Hypervisors;

internal interface IUplinkCheck
{
    /// <inheritdoc cref="NodeReport.DeadUplinks" />
    Task<ImmutableSortedDictionary<ResourceId, string>> CheckAsync(IReadOnlyList<ResourceDefinition> guests);
}

/// <summary>Checks the uplinks of all managed guests on this host, wherever they run now.</summary>
internal sealed class UplinkCheck(IReadOnlyList<IDriverReports> drivers, Uplinks uplinks, TimeProvider time)
    : IUplinkCheck
{
    // A libvirt network or a Proxmox NIC can change without the committed definition.
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(5);

    private sealed record Known(ResourceDefinition Guest, List<string> Interfaces, long At);

    private Dictionary<ResourceId, Known> _known = [];

    public async Task<ImmutableSortedDictionary<ResourceId, string>> CheckAsync(IReadOnlyList<ResourceDefinition> guests)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        Dictionary<ResourceId, Known> current = [];
        foreach (var guest in guests)
        {
            var known = _known.GetValueOrDefault(guest.Id);
            var isFresh = ReferenceEquals(known?.Guest, guest) && time.GetElapsedTime(known.At) < MaxAge;
            current[guest.Id] = isFresh ? known! : await ReadAsync(guest).ConfigureAwait(false);
        }

        _known = current;
        var dead = current.Values.SelectMany(guest => guest.Interfaces).Distinct().Where(uplinks.IsDead).ToHashSet();
        return current.Where(guest => dead.Overlaps(guest.Value.Interfaces))
            .ToImmutableSortedDictionary(guest => guest.Key, guest => guest.Value.Interfaces.First(dead.Contains));
    }

    private async Task<Known> ReadAsync(ResourceDefinition guest)
    {
        List<string> interfaces = [.. guest.Hardware.Nics.Where(nic => !nic.IsUnplugged).Select(nic => nic.Bridge)];
        foreach (var driver in drivers)
            interfaces.AddRange(await driver.InterfacesAsync(guest).ConfigureAwait(false));
        return new(guest, interfaces, time.GetTimestamp());
    }
}
