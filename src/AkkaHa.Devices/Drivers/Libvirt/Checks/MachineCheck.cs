using System.Xml.Linq;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Drivers.Libvirt.Checks;

/// <summary>Compares a domain's machine, CPU, memory and security driver with what this host offers.</summary>
internal sealed class MachineCheck(HostAnswers host)
{
    /// <summary>
    /// The CPU model, pinned CPUs and NUMA nodes that this host seems to lack. Whether they fail a start depends on the
    /// accelerator, the cgroups and libvirt's version, so only a trial can tell.
    /// </summary>
    public async Task<List<string>> SuspicionsAsync(XElement domain)
    {
        List<string> suspicions = [];
        var cpu = domain.Element("cpu");
        if (cpu?.Element("model") is { } model && cpu.Get("mode") == "custom" && cpu.Get("check") != "none"
            && await IsIncompatibleAsync(domain, cpu.Text()).ConfigureAwait(false))
            suspicions.Add($"<cpu> {model.Value} needs features that the host lacks (choose an older model)");
        if (HostResources.AreNamedBy(domain)
            && await host.AskAsync(["capabilities"]).ConfigureAwait(false) is { Problem: null } own)
            suspicions.AddRange(new HostResources(DomainElements.Parse(own.Output)).Problems(domain));
        return suspicions;
    }

    /// <summary>The huge pages that are not free now. The kernel may still add some when QEMU asks for them.</summary>
    public async Task<IEnumerable<string>> MissingPagesAsync(XElement domain) =>
        domain.Elements("memoryBacking").Elements("hugepages").Any()
        && await host.AskAsync(["freepages", "--all"]).ConfigureAwait(false) is { Problem: null } free
            ? HostResources.MissingPages(domain, free.Output, HostDevices.DefaultHugePageKib())
            : [];

    /// <summary>Why the running guest cannot migrate to this host; null if it can.</summary>
    public async Task<string?> LiveMoveAsync(DomainBundle bundle)
    {
        var domain = bundle.Effective();
        if (RunningCpu.Obstacle(domain) is { } obstacle)
            return obstacle;
        if (await MissingSecurityModelAsync(bundle.RunningSecurity).ConfigureAwait(false) is { } model)
            return $"the guest runs under the security driver {model}, which this host lacks "
                + "(enable it, or restart the guest here with 'akkaha relocate')";
        return bundle.RunningCpu is { } cpu
            && await LacksFeaturesAsync(domain, RunningCpu.FeaturesOf(cpu)).ConfigureAwait(false)
            ? "the guest uses CPU features of its present host that this one lacks"
            : null;
    }

    public async Task<List<string>> ProblemsAsync(XElement domain)
    {
        var os = domain.Element("os");
        var answer = await host.AskCapabilitiesAsync(domain).ConfigureAwait(false);
        if (answer.Problem is not null && domain.Get("type") == "kvm" && !HostFacts.HasKvm)
            return ["<domain type='kvm'> finds no /dev/kvm (enable virtualization in the firmware, and load KVM)"];
        if (answer.Problem is { } refusal)
            return [$"<os> or <emulator> is not supported (install the same QEMU): {refusal}"];
        var offered = await host.CapabilitiesAsync(domain).ConfigureAwait(false);
        List<string> problems = [];
        if (os.Get("firmware") == "efi" && !Offers(offered.Elements("os"), "efi"))
            problems.Add("<os firmware='efi'> finds no UEFI firmware (install ovmf)");
        if (FirmwareState.TpmEmulators(domain).Any() && !Offers(offered.Devices("tpm"), "emulator"))
            problems.Add("<tpm> finds no emulator (install swtpm and swtpm-tools)");
        if (await MissingSecurityModelAsync(SecurityModels.NamedBy(domain)).ConfigureAwait(false) is { } model)
            problems.Add($"<seclabel> needs the security driver {model} (enable it, or remove the element)");
        if ((int?)offered.Element("vcpu")?.Attribute("max") is { } most && (int?)domain.Element("vcpu") > most)
            problems.Add(FormattableString.Invariant($"<vcpu> exceeds the host's limit of {most} (lower it)"));
        return problems;

        static bool Offers(IEnumerable<XElement> section, string value) =>
            section.Elements("enum").Elements("value").Any(each => each.Value == value);
    }

    // Equal hosts, the usual case, need no comparison.
    private async Task<bool> LacksFeaturesAsync(XElement domain, string cpu) =>
        cpu != await OwnCpuAsync(domain).ConfigureAwait(false)
        && await IsIncompatibleAsync(domain, cpu).ConfigureAwait(false);

    private async Task<bool> IsIncompatibleAsync(XElement domain, string cpu)
    {
        Task<VirshAnswer> CompareAsync(string other) => host.AskAsync(RunningCpu.Compare(domain), other);

        // virsh prints the result of a comparison on its output, and an error does not go there.
        var compared = await CompareAsync(cpu).ConfigureAwait(false);
        if (compared.Problem is null || !string.IsNullOrWhiteSpace(compared.Output))
            return compared.Problem is not null;

        // If libvirt can compare this host's own CPU, it does not know the guest's model or one of its features.
        var own = await OwnCpuAsync(domain).ConfigureAwait(false);
        return own is not null && await CompareAsync(own).ConfigureAwait(false) is { Problem: null }
            && await CompareAsync(RunningCpu.FeaturesOf(cpu)).ConfigureAwait(false) is { Problem: not null };
    }

    private async Task<string?> MissingSecurityModelAsync(IReadOnlyList<string>? needed) =>
        needed is [_, ..] && await host.AskAsync(["capabilities"]).ConfigureAwait(false) is { Problem: null } own
            ? SecurityModels.MissingOn(own.Output, needed)
            : null;

    private async Task<string?> OwnCpuAsync(XElement domain) =>
        RunningCpu.OfHost(await host.AskCapabilitiesAsync(domain).ConfigureAwait(false), domain);
}
