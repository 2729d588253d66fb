using System.Globalization;
using System.Xml.Linq;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>Compares the CPUs, NUMA nodes and huge pages that a domain names with those that libvirt reports.</summary>
/// <param name="capabilities">The output of <c>virsh capabilities</c>.</param>
internal sealed class HostResources(XElement capabilities)
{
    // libvirt's own tolerance.
    private const double TscTolerance = 250e-6;

    private readonly List<XElement> _cells =
        [.. capabilities.Elements("host").Elements("topology").Elements("cells").Elements("cell")];

    /// <summary>Whether the domain has anything that this class checks.</summary>
    public static bool AreNamedBy(XElement domain) =>
        Pins(domain).Any() || NodeSets(domain).Any() || TscFrequency(domain) > 0;

    /// <summary>The TSC frequency in Hz that a domain asks for; 0 if it asks for none.</summary>
    public static long TscFrequency(XElement domain) => Number(
        domain.Elements("clock").Elements("timer").FirstOrDefault(timer => timer.Get("name") == "tsc").Get("frequency"));

    /// <summary>Reports the huge pages that the host lacks for a domain.</summary>
    /// <param name="domain">The domain.</param>
    /// <param name="freePages">The output of <c>virsh freepages --all</c>.</param>
    /// <param name="defaultKib">The page size if the domain specifies none.</param>
    public static IEnumerable<string> MissingPages(XElement domain, string freePages, long defaultKib)
    {
        var free = freePages.Split('\n').Select(line => line.Split("KiB: ")).Where(row => row.Length == 2)
            .ToLookup(row => Number(row[0]), row => Number(row[1]));
        return
            from needed in Pages(domain, defaultKib)
            let found = free[needed.SizeKib].Sum()
            where found < needed.Count
            select FormattableString.Invariant($"<hugepages> needs {needed.Count} free pages of {needed.SizeKib} KiB, ")
                + FormattableString.Invariant($"and the host has {found} (virsh allocpages)");
    }

    /// <summary>The huge pages that a domain takes, by their size.</summary>
    public static IEnumerable<(long SizeKib, long Count)> Pages(XElement domain, long defaultKib) =>
        from _ in domain.Elements("memoryBacking").Elements("hugepages")
        from backed in BackedMemory(domain, defaultKib)
        group backed.MemoryKib by backed.PageKib into size
        select (size.Key, (size.Sum() + size.Key - 1) / size.Key);

    /// <summary>Reports missing CPUs and NUMA nodes, and a TSC frequency that does not match.</summary>
    public IEnumerable<string> Problems(XElement domain)
    {
        var cpus = _cells.Elements("cpus").Elements("cpu").Select(cpu => Number(cpu.Get("id"))).ToList();
        var nodes = _cells.ConvertAll(cell => Number(cell.Get("id")));
        foreach (var pin in Pins(domain))
        {
            if (FirstMissing(pin.Get("cpuset")!, cpus) is { } cpu)
                yield return $"<{pin.Name}> needs the CPU {cpu} (change its cpuset)";
        }

        foreach (var set in NodeSets(domain))
        {
            if (FirstMissing(set, nodes) is { } node)
                yield return $"<numatune> needs the NUMA node {node} (change its nodeset)";
        }

        var counter = capabilities.Element("host")?.Element("cpu")?.Element("counter");
        var (wanted, own) = (TscFrequency(domain), Number(counter.Get("frequency")));
        if (wanted > 0 && counter.Get("scaling") == "no" && Math.Abs(wanted - own) > own * TscTolerance)
            yield return FormattableString.Invariant($"<timer name='tsc'> needs {wanted} Hz (the host has a fixed {own} Hz)");
    }

    private static long? FirstMissing(string set, List<long> present) =>
        present.Count == 0 ? null : IdSet.Parse(set).Except(present).Select(id => (long?)id).FirstOrDefault();

    private static IEnumerable<XElement> Pins(XElement domain) =>
        domain.Elements("vcpu").Concat(domain.Elements("cputune").Elements()).Where(pin => pin.Get("cpuset") is not null);

    private static IEnumerable<string> NodeSets(XElement domain) =>
        domain.Elements("numatune").Elements().Select(tune => tune.Get("nodeset")).OfType<string>();

    // libvirt prints all sizes in KiB. A page's nodeset names NUMA cells of the guest.
    private static IEnumerable<(long PageKib, long MemoryKib)> BackedMemory(XElement domain, long defaultKib)
    {
        var pages = domain.Elements("memoryBacking").Elements("hugepages").Elements("page").ToList();
        var cells = domain.Elements("cpu").Elements("numa").Elements("cell")
            .Select(cell => (Id: Number(cell.Get("id")), Kib: Number(cell.Get("memory"))))
            .DefaultIfEmpty((Id: 0, Kib: Number(domain.Element("memory")?.Value)));
        return
            from cell in cells
            let page = pages.Find(page => IdSet.Parse(page.Get("nodeset") ?? "").Contains(cell.Id))
                ?? pages.Find(page => page.Get("nodeset") is null)
            let size = pages.Count == 0 ? defaultKib : Number(page.Get("size"))
            where size > 0
            select (size, cell.Kib);
    }

    private static long Number(string? text) =>
        long.TryParse(text?.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
