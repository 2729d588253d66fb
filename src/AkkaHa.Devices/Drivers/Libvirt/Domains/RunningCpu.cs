using System.Xml.Linq;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Inventory.Libvirt;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>
/// The CPU of a running guest whose model is derived from its host. libvirt migrates a <c>host-passthrough</c> guest to
/// any host, where it may crash on a missing instruction.
/// </summary>
internal static class RunningCpu
{
    private const string InvariantTsc = "invtsc";

    // QEMU 10 derives these from the guest's topology, so no host offers them. libvirt ignores them in a migration,
    // but before 11.10 it shows them in the live XML.
    private static readonly string[] _ofTopology = ["ht", "cmp_legacy"];

    /// <summary>A domain's machine. A generated domain leaves the emulator and the architecture to libvirt.</summary>
    public static MachineQuery MachineOf(XElement domain) => new(
        domain.Devices("emulator").FirstOrDefault()?.Value, domain.Element("os").Get("type", "arch"),
        domain.Element("os").Get("type", "machine"), domain.Get("type"));

    /// <summary>The command that compares the CPU on its input with what this host offers the domain.</summary>
    public static string[] Compare(XElement domain)
    {
        var (emulator, architecture, machine, accelerator) = MachineOf(domain);
        string[] options =
            [$"--emulator={emulator}", $"--virttype={accelerator}", $"--arch={architecture}", $"--machine={machine}"];
        return ["hypervisor-cpu-compare", "/dev/stdin", .. options.Where(option => !option.EndsWith('='))];
    }

    /// <summary>The CPU as a custom model; null if the definition names one itself, or libvirt cannot tell.</summary>
    public static async Task<string?> ReadAsync(XElement defined, XElement live, DomainClient client)
    {
        var cpu = live.Element("cpu");
        if (cpu.Get("mode") is not ("host-passthrough" or "maximum"))
            return cpu?.Element("model") is not null && defined.Get("cpu", "mode") != "custom" ? Custom(cpu, []) : null;
        return OfHost(await client.CapabilitiesAsync(MachineOf(live)).ConfigureAwait(false), live);
    }

    /// <summary>The CPU that a host would pass through to a domain; null if its capabilities omit it.</summary>
    public static string? OfHost(LibvirtAnswer<string> capabilities, XElement domain)
    {
        var modes = capabilities.Value is { } xml ? DomainElements.Parse(xml).Elements("cpu").Elements("mode") : [];
        var model = modes.FirstOrDefault(mode => mode.Get("name") == "host-model" && mode.Element("model") is not null);
        var disabled = domain.Elements("cpu").Elements("feature")
            .Where(feature => feature.Get("policy") is "disable" or "forbid");
        return model is null ? null : Custom(model, [.. disabled.Select(feature => feature.Get("name"))]);
    }

    /// <summary>The model and features of a CPU, without its topology and other settings.</summary>
    public static string FeaturesOf(string cpu) => Custom(DomainElements.Parse(cpu), []);

    /// <summary>Why the domain's CPU makes libvirt refuse any migration; null if it does not.</summary>
    public static string? Obstacle(XElement domain) =>
        HostResources.TscFrequency(domain) == 0 && domain.Elements("cpu").Elements("feature")
            .Any(feature => feature.Get("name") == InvariantTsc && feature.Get("policy") is "require" or "force")
            ? "<cpu> has invtsc without a fixed frequency (add <timer name='tsc' frequency='HZ'/> to <clock>)"
            : null;

    // A guest gets invtsc only if it asks for it, and then only the TSC frequency matters.
    private static string Custom(XElement cpu, HashSet<string?> disabled) => new XElement(
        "cpu",
        new XAttribute("mode", "custom"),
        new XAttribute("match", "exact"),
        new XElement("model", cpu.Element("model")!.Value),
        cpu.Element("vendor"),
        from feature in cpu.Elements("feature")
        where feature.Get("name") != InvariantTsc && !disabled.Contains(feature.Get("name"))
        where !_ofTopology.Contains(feature.Get("name"))
        select feature,
        from name in disabled.Order(StringComparer.Ordinal)
        select new XElement("feature", new XAttribute("policy", "disable"), new XAttribute("name", name))).Text();
}
