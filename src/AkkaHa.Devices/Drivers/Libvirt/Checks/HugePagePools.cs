using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt.Checks;

/// <summary>Reads the huge pages that this host has for managed guests, and the memory beside them.</summary>
/// <param name="local">Maps a path of the platform to one for this process.</param>
internal sealed class HugePagePools(Func<string, string> local)
{
    private const string Prefix = "hugepages-";
    private const int KibPerMib = 1024;

    /// <summary>No limit if the administrator has a hook, which often allocates a guest's pages at its start.</summary>
    public static IReadOnlyDictionary<string, long> SuppliesFor(
        IEnumerable<ResourceDefinition> here, DomainClient client, LibvirtFiles files) =>
        new HostAnswers(client, files).HasHook
            ? []
            : new HugePagePools(files.Local).Supplies(here.SelectMany(guest => ClaimSet.Of(guest).All));

    /// <param name="held">The claims of this host's managed guests. Pages that others use are lost to them.</param>
    public Dictionary<string, long> Supplies(IEnumerable<Claim> held)
    {
        var directory = new DirectoryInfo(local("/sys/kernel/mm/hugepages"));
        var taken = held.ToLookup(claim => claim.Name, claim => claim.Amount);
        var (supplies, pooledKib) = (new Dictionary<string, long>(), 0L);
        foreach (var pool in directory.Exists ? directory.GetDirectories($"{Prefix}*kB") : [])
        {
            long Read(string name) => Number(HintFile.Read($"{pool.FullName}/{name}_hugepages"));
            var (sizeKib, total) = (Number(pool.Name[Prefix.Length..^2]), Read("nr"));
            var name = Claim.HugePages(sizeKib, 0).Name;
            var usable = total == 0 ? 0 : Math.Min(total, Read("free") - Read("resv") + taken[name].Sum());
            supplies[name] = usable + Read("nr_overcommit");
            pooledKib += total * sizeKib;
        }

        if (pooledKib > 0 && HintFile.Read(local("/proc/meminfo")).Split(' ', StringSplitOptions.RemoveEmptyEntries)
                is ["MemTotal:", var totalKib, ..])
            supplies[Claim.SmallPages] = (Number(totalKib) - pooledKib) / KibPerMib;
        return supplies;
    }

    private static long Number(string text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
