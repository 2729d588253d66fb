using System.Globalization;
using System.Xml.Linq;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>A part of a running guest that differs from its persistent XML.</summary>
/// <param name="Part">Its size, its balloon, or the key of a device.</param>
/// <param name="Running">The part's fingerprint in the running guest; null if it lacks the device.</param>
/// <param name="Xml">The part as it runs; null if it lacks the device. A pending edit does not need it.</param>
/// <param name="IsPending">Whether only the persistent XML was changed, for the next start.</param>
internal sealed record LiveEdit(string Part, string? Running, string? Xml, bool IsPending);

/// <summary>
/// How a guest was resized while it ran, and which of its devices were moved or unplugged. The devices that it has
/// gained are its <see cref="LiveChanges"/>.
/// </summary>
/// <remarks>
/// <c>--live</c> and <c>--config</c> leave the same difference between the two XMLs. Only the previous bundle shows
/// which side has changed. Without one, the running guest wins.
/// </remarks>
internal static class LiveEdits
{
    private const string Size = "size";
    private const string Balloon = "balloon";

    // libvirt rounds up the running guest's memory.
    private const long AlignmentKib = 2048;

    // libvirt refuses a domain in which these do not match, so they are replaced together.
    private static readonly string[][] _sizeElements =
    [
        ["vcpu"], ["vcpus"], ["memory"], ["currentMemory"], ["maxMemory"], ["numatune"], ["memoryBacking"],
        ["cpu", "topology"], ["cpu", "numa"], ["cputune", "vcpupin"], ["cputune", "vcpusched"], ["devices", "memory"],
    ];

    private static readonly string[] _nicSettings = ["vlan", "filterref", "bandwidth", "port"];

    public static IReadOnlyList<LiveEdit> Between(XElement persistent, XElement live, DomainBundle? before)
    {
        var running = Fingerprints(live);
        var definedBefore = before is null ? null : Fingerprints(DomainElements.Parse(before.Xml));
        return
        [
            .. from defined in Fingerprints(persistent)
               let now = running.GetValueOrDefault(defined.Key)
               where now != defined.Value
               let isPending = RunsAsBefore(defined.Key, now)
               select new LiveEdit(defined.Key, now, now is null ? null : XmlOf(defined.Key, live), isPending),
        ];

        bool RunsAsBefore(string part, string? now) =>
            before?.LiveEdits?.FirstOrDefault(edit => edit.Part == part) is { } known
                ? known.IsPending && known.Running == now
                : definedBefore is not null && definedBefore.GetValueOrDefault(part) == now;
    }

    /// <summary>
    /// The edits of a guest that is down. A part that is defined anew loses its live change, or else becomes pending: a
    /// restore from saved memory brings the old part back, which must not look like a live change.
    /// </summary>
    public static IReadOnlyList<LiveEdit> WhileDown(XElement persistent, DomainBundle before)
    {
        var edits = before.LiveEdits ?? [];
        var (now, earlier) = (Fingerprints(persistent), Fingerprints(DomainElements.Parse(before.Xml)));
        bool IsRedefined(string part) => now.GetValueOrDefault(part) != earlier.GetValueOrDefault(part);
        return
        [
            .. edits.Where(edit => edit.IsPending || !IsRedefined(edit.Part)),
            .. from part in now.Keys.Where(IsRedefined).Except(edits.Select(edit => edit.Part))
               select new LiveEdit(part, earlier.GetValueOrDefault(part), Xml: null, IsPending: true),
        ];
    }

    /// <summary>Makes the edits to a domain, and returns it.</summary>
    public static XElement Apply(XElement domain, IEnumerable<LiveEdit> edits)
    {
        foreach (var (part, _, xml, _) in edits.Where(edit => !edit.IsPending))
        {
            if (xml is null)
                domain.Devices().Where(device => LiveChanges.KeyOf(device) == part).Remove();
            else if (part == Size)
                CopySize(DomainElements.Parse(xml), domain);
            else if (part == Balloon)
                SetBalloon(domain, Number(DomainElements.Parse(xml).Value));
            else
                LiveChanges.Apply(domain, [xml]);
        }

        return domain;
    }

    // The size comes first, since it limits the balloon.
    private static OrderedDictionary<string, string> Fingerprints(XElement domain)
    {
        OrderedDictionary<string, string> parts = new() { [Size] = SizeOf(domain) };
        if (domain.Devices("memballoon").Any(balloon => balloon.Get("model") != "none"))
            parts[Balloon] = Aligned(domain.Element("currentMemory")?.Value);
        foreach (var device in domain.Devices().Where(device => device.Name != "controller"))
        {
            if (LiveChanges.KeyOf(device) is { } key)
                parts[key] = device.Name == "interface" ? NetworkOf(device) : "";
        }

        return parts;
    }

    private static string SizeOf(XElement domain)
    {
        var cpus = domain.Get("vcpu", "current") ?? domain.Element("vcpu")?.Value;
        var cells = domain.Elements("cpu").Elements("numa").Elements("cell").Select(cell => cell.Get("memory"));
        var modules = domain.Devices("memory").Elements("target")
            .Select(module => (module.Element("requested") ?? module.Element("size"))?.Value);
        var memory = cells.DefaultIfEmpty(domain.Element("memory")?.Value).Concat(modules).Select(Aligned);
        return $"{cpus} CPUs, {string.Join(" + ", memory)} KiB";
    }

    // Only what an administrator sets: libvirt adds the bridge of a network, a tap and a port at each start.
    private static string NetworkOf(XElement nic)
    {
        var source = nic.Element("source");
        var settings = _nicSettings.SelectMany(name => nic.Elements(name).DescendantsAndSelf().Attributes());
        var network = source.Get("network") ?? source.Get("bridge") ?? source.Get("dev");
        return $"{nic.Get("type")} {network} {source.Get("portgroup")} {nic.Get("link", "state") ?? "up"} "
            + string.Join(' ', settings);
    }

    private static string XmlOf(string part, XElement live)
    {
        if (part == Balloon)
            return live.Element("currentMemory")!.Text();
        if (part != Size)
            return LiveChanges.WithoutRuntimeState(live.Devices().Last(one => LiveChanges.KeyOf(one) == part)).Text();
        var size = new XElement("domain");
        CopySize(live, size);

        // How much of a virtio-mem device the guest has taken so far.
        size.Devices("memory").Elements("target").Elements("current").Remove();
        return size.Text();
    }

    private static void CopySize(XElement from, XElement to)
    {
        foreach (var path in _sizeElements)
        {
            XElement? ParentIn(XElement domain) => path is [var parent, _] ? domain.Element(parent) : domain;

            ParentIn(to)?.Elements(path[^1]).Remove();
            if (ParentIn(from)?.Elements(path[^1]).ToList() is not [_, ..] elements)
                continue;
            if (ParentIn(to) is null)
                to.Add(new XElement(path[0]));
            ParentIn(to)!.Add(elements);
        }
    }

    private static void SetBalloon(XElement domain, long kib) =>
        domain.SetElementValue("currentMemory", Math.Min(kib, Number(domain.Element("memory")?.Value)));

    private static string Aligned(string? kib) =>
        ((Number(kib) + AlignmentKib - 1) / AlignmentKib * AlignmentKib).ToString(CultureInfo.InvariantCulture);

    // libvirt always prints memory in KiB.
    private static long Number(string? text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
