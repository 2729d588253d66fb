using System.Xml.Linq;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>
/// One pass that checks whether this host has what domains need. A finding keeps a guest off this node, so only what is
/// certainly missing is reported.
/// </summary>
internal sealed class HostCheck(
    DomainClient client, LibvirtFiles files, DeviceThread disks, Func<VmDefinition, bool> isActive, TimeProvider time)
{
    private const int MaxChainLength = 200;

    private static readonly TimeSpan _diskTimeout = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, Task<VirshAnswer>> _answers = [];
    private Task<Dictionary<Guid, string>>? _domains;

    public async Task<IReadOnlyDictionary<ResourceId, string>> RunAsync(
        IEnumerable<VmDefinition> guests, CancellationToken cancellationToken)
    {
        var found = new Dictionary<ResourceId, string>();
        foreach (var guest in guests.Where(guest => guest.Driver is { IsFollowed: true }))
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                if (await ProblemsAsync(guest).ConfigureAwait(false) is { Count: > 0 } problems)
                    found[guest.Id] = string.Join("; ", problems.Distinct());
            }
            catch (IOException e)
            {
                found[guest.Id] = e.Message;
            }
        }

        return found;
    }

    /// <summary>The running guests that cannot migrate to this host, although it may be able to start them.</summary>
    public async Task<IReadOnlyDictionary<ResourceId, string>> LiveMovesAsync(IEnumerable<VmDefinition> guests)
    {
        var found = new Dictionary<ResourceId, string>();
        foreach (var guest in guests.Where(guest => guest.Driver is { IsFollowed: true, Name: DomainBundle.Driver }))
        {
            try
            {
                var bundle = DomainBundle.Decode(guest.Driver!);
                var domain = bundle.Effective();
                if (RunningCpu.Obstacle(domain) is { } obstacle)
                    found[guest.Id] = obstacle;
                else if (await MissingSecurityModelAsync(bundle.RunningSecurity).ConfigureAwait(false) is { } model)
                    found[guest.Id] = $"the guest runs under the security driver {model}, which this host lacks "
                        + "(enable it, or restart the guest here with 'akkaha relocate')";
                else if (bundle.RunningCpu is { } cpu && await LacksFeaturesAsync(domain, cpu).ConfigureAwait(false))
                    found[guest.Id] = "the guest uses CPU features of its present host that this one lacks";
            }
            catch (IOException e)
            {
                found[guest.Id] = e.Message;
            }
        }

        return found;
    }

    // Equal hosts, the usual case, need no comparison.
    private async Task<bool> LacksFeaturesAsync(XElement domain, string cpu) =>
        cpu != RunningCpu.OfHost(await AskAsync(RunningCpu.Capabilities(domain)).ConfigureAwait(false), domain)
        && await IsIncompatibleAsync(domain, cpu).ConfigureAwait(false);

    private async Task<bool> IsIncompatibleAsync(XElement domain, string cpu)
    {
        Task<VirshAnswer> CompareAsync(string other) => AskAsync(RunningCpu.Compare(domain), other);

        // virsh prints the result of a comparison on its output, and an error does not go there.
        var compared = await CompareAsync(cpu).ConfigureAwait(false);
        if (compared.Problem is null || !string.IsNullOrWhiteSpace(compared.Output))
            return compared.Problem is not null;

        // If libvirt can compare this host's own CPU, it does not know the guest's model or one of its features.
        var own = RunningCpu.OfHost(await AskAsync(RunningCpu.Capabilities(domain)).ConfigureAwait(false), domain);
        return own is not null && await CompareAsync(own).ConfigureAwait(false) is { Problem: null }
            && await CompareAsync(RunningCpu.FeaturesOf(cpu)).ConfigureAwait(false) is { Problem: not null };
    }

    private async Task<string?> MissingSecurityModelAsync(IReadOnlyList<string>? needed) =>
        needed is [_, ..] && await AskAsync(["capabilities"]).ConfigureAwait(false) is { Problem: null } host
            ? SecurityModels.MissingOn(host.Output, needed)
            : null;

    private async Task<Dictionary<Guid, string>> DomainsAsync()
    {
        try
        {
            return await client.ListAsync().ConfigureAwait(false);
        }
        catch (LibvirtUnreachableException)
        {
            // The list waits for every domain that is in a slow hook. If libvirt is down, the next call detects it.
            return [];
        }
    }

    private async Task<List<string>> ResourcesAsync(XElement domain, bool holdsItsPages)
    {
        List<string> problems = [];
        if (HostResources.AreNamedBy(domain)
            && await AskAsync(["capabilities"]).ConfigureAwait(false) is { Problem: null } host)
            problems.AddRange(new HostResources(DomainElements.Parse(host.Output)).Problems(domain));
        if (await MissingSecurityModelAsync(SecurityModels.NamedBy(domain)).ConfigureAwait(false) is { } model)
            problems.Add($"<seclabel> needs the security driver {model} (enable it, or remove the element)");
        if (!holdsItsPages && domain.Elements("memoryBacking").Elements("hugepages").Any()
            && await AskAsync(["freepages", "--all"]).ConfigureAwait(false) is { Problem: null } free)
            problems.AddRange(HostResources.MissingPages(domain, free.Output, HostDevices.DefaultHugePageKib()));
        return problems;
    }

    private async Task<List<string>> ProblemsAsync(VmDefinition guest)
    {
        var bundle = DomainBundle.Decode(guest.Driver!);
        var domain = bundle.Effective();
        var sameNamed = (await (_domains ??= DomainsAsync()).ConfigureAwait(false))
            .Where(other => other.Value == domain.DomainName() && other.Key != guest.Uuid);
        return
        [
            .. sameNamed.Select(other => $"another domain is named {other.Value} (virsh domrename)"),
            .. await EmulatorAsync(domain).ConfigureAwait(false),
            .. await ResourcesAsync(domain, isActive(guest)).ConfigureAwait(false),
            .. await FilesAsync(domain).ConfigureAwait(false),
            .. await NetworksAsync(domain).ConfigureAwait(false),
            .. await SecretsAsync(domain).ConfigureAwait(false),
            .. Devices(domain, bundle),
            .. new FirmwareState(files, domain).Mismatches(bundle),
        ];
    }

    private async Task<List<string>> EmulatorAsync(XElement domain)
    {
        var os = domain.Element("os");
        var answer = await AskAsync(RunningCpu.Capabilities(domain)).ConfigureAwait(false);
        if (answer.Problem is not null && domain.Get("type") == "kvm" && !HostFacts.HasKvm)
            return ["<domain type='kvm'> finds no /dev/kvm (enable virtualization in the firmware, and load KVM)"];
        if (answer.Problem is { } refusal)
            return [$"<os> or <emulator> is not supported (install the same QEMU): {refusal}"];
        var host = DomainElements.Parse(answer.Output);
        List<string> problems = [];
        if (os.Get("firmware") == "efi" && !Offers(host.Elements("os"), "efi"))
            problems.Add("<os firmware='efi'> finds no UEFI firmware (install ovmf)");
        if (FirmwareState.TpmEmulators(domain).Any() && !Offers(host.Devices("tpm"), "emulator"))
            problems.Add("<tpm> finds no emulator (install swtpm and swtpm-tools)");
        var cpu = domain.Element("cpu");
        if (cpu?.Element("model") is { } model && cpu.Get("mode") == "custom" && cpu.Get("check") != "none"
            && await IsIncompatibleAsync(domain, cpu.Text()).ConfigureAwait(false))
            problems.Add($"<cpu> {model.Value} needs features that the host lacks (choose an older model)");
        if ((int?)host.Element("vcpu")?.Attribute("max") is { } most && (int?)domain.Element("vcpu") > most)
            problems.Add(FormattableString.Invariant($"<vcpu> exceeds the host's limit of {most} (lower it)"));
        return problems;

        static bool Offers(IEnumerable<XElement> section, string value) =>
            section.Elements("enum").Elements("value").Any(offered => offered.Value == value);
    }

    private async Task<List<string>> FilesAsync(XElement domain)
    {
        List<string> problems = [];
        List<(string Element, string? Path, bool HasChain)> needed =
        [
            .. from file in domain.Elements("os").Elements()
               where file.Name.LocalName is "loader" or "kernel" or "initrd" or "dtb"
               select ($"<{file.Name}>", file.Value, false),
            .. domain.Devices("filesystem").Select(export => ("<filesystem>", export.Get("source", "dir"), false)),
        ];
        HashSet<string> removable = [];
        foreach (var disk in domain.Devices("disk").Where(disk => !IsOptional(disk)))
        {
            var element = $"<disk> {disk.Get("target", "dev")}";
            if (disk.Get("device") is "cdrom" or "floppy")
                removable.Add(element);
            var path = await client.PathOfAsync(disk).ConfigureAwait(false);
            if (path is null && disk.Get("source", "volume") is not null)
                problems.Add($"{element} needs the volume {disk.SourceKey()} (virsh pool-define, pool-start)");

            // A shared volume is activated only for a start. Its storage's probe covers it.
            if (disk.IsWritable() && path?.StartsWith("/dev/", StringComparison.Ordinal) == true)
                continue;
            var chain = disk.Descendants("backingStore").ToList();
            needed.Add((element, path, chain.Count == 0 && disk.Get("driver", "type") == "qcow2"));
            needed.AddRange(chain.Select(backing => (element, backing.Get("source", "file"), false)));
        }

        List<string> Missing() =>
        [
            .. from file in needed
               from path in Chain(file.Path, file.HasChain).Take(MaxChainLength)
               where IsMissing(path)
               let otherwise = removable.Contains(file.Element) ? "; or eject it, or set startupPolicy='optional'" : ""
               select $"{file.Element} needs {path} (copy it there, or mount its storage{otherwise})",
        ];
        try
        {
            problems.AddRange(await disks.RunAsync(Missing, _diskTimeout, time).ConfigureAwait(false));
        }
        catch (TimeoutException)
        {
            // The storage's probe reports a hung share.
        }

        return problems;
    }

    private async Task<List<string>> NetworksAsync(XElement domain)
    {
        List<string> problems = [];
        foreach (var nic in domain.Devices("interface"))
        {
            var (type, source) = (nic.Get("type"), nic.Element("source"));
            var link = type switch { "bridge" => source.Get("bridge"), "direct" => source.Get("dev"), _ => null };
            if (link is not null && !HostDevices.HasInterface(link))
                problems.Add($"<interface> needs the {(type == "bridge" ? type : "interface")} {link} (create it)");
            if (type == "network" && source.Get("network") is { } network
                && await RowAsync(["net-list", "--name"], network).ConfigureAwait(false) is (null, var noNetworks))
                problems.Add(
                    noNetworks ?? $"<interface> needs the active network {network} (virsh net-define, net-start)");
            if (nic.Get("filterref", "filter") is { } filter
                && await RowAsync(["nwfilter-list"], filter).ConfigureAwait(false) is (null, var noFilters))
                problems.Add(noFilters ?? $"<filterref> needs the filter {filter} (virsh nwfilter-define)");
        }

        return problems;
    }

    private async Task<List<string>> SecretsAsync(XElement domain)
    {
        var parts = domain.Elements("os").Concat(domain.Devices()).ToList();
        var secrets = parts.Descendants("secret").Select(secret => secret.Get("uuid") ?? secret.Get("usage"))
            .Concat(parts.Descendants("encryption").Select(encryption => encryption.Get("secret")));
        List<string> problems = [];
        foreach (var secret in secrets.OfType<string>())
        {
            var (row, noSecrets) = await RowAsync(["secret-list"], secret).ConfigureAwait(false);
            if (row is null)
                problems.Add(noSecrets ?? $"<secret> {secret} is not defined (virsh secret-define, secret-set-value)");
            else if (LacksValue(row.Split(' ')[0]))
                problems.Add($"<secret> {secret} has no value (virsh secret-set-value)");
        }

        return problems;
    }

    private static IEnumerable<string> Devices(XElement domain, DomainBundle bundle)
    {
        // The same address may hold another device here, such as the host's own NIC.
        foreach (var (address, model) in bundle.PciModels.Where(pci => HostDevices.PciModel(pci.Key) != pci.Value))
            yield return $"<hostdev> needs the PCI device {model} at {address} (install one, or detach it)";
        var usb = domain.Devices("hostdev").Where(device => !IsOptional(device)).Select(HostDevices.UsbModel);
        foreach (var model in usb.OfType<string>().Where(model => !HostDevices.HasUsb(model)))
            yield return $"<hostdev> needs the USB device {model} (plug one in, or set startupPolicy='optional')";
    }

    private static bool IsOptional(XElement device) => device.Get("source", "startupPolicy") == "optional";

    // libvirt keeps a secret's value in a second file next to its definition. The value is never read here.
    private bool LacksValue(string uuid) =>
        File.Exists(files.Local($"{files.Secrets}/{uuid}.xml"))
        && Directory.GetFiles(files.Local(files.Secrets), $"{uuid}.*").Length == 1;

    private IEnumerable<string> Chain(string? path, bool hasChain)
    {
        while (path is ['/', ..])
        {
            yield return path;
            var backing = hasChain ? ImageFiles.Of(files.Local(path)).Backing : null;
            path = backing is null || backing.Contains(':', StringComparison.Ordinal)
                ? null
                : Path.Combine(Path.GetDirectoryName(path)!, backing);
        }
    }

    private bool IsMissing(string path)
    {
        try
        {
            File.GetAttributes(files.Local(path));
            return false;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // With root squashing QEMU's user may read what root cannot.
            return e is FileNotFoundException or DirectoryNotFoundException;
        }
    }

    /// <summary>The row of a <c>virsh</c> list that has this value in any column, or why there is no list.</summary>
    private async Task<(string? Row, string? Failure)> RowAsync(string[] list, string value)
    {
        var listed = await AskAsync(list).ConfigureAwait(false);
        var rows = listed.Output.Split('\n', StringSplitOptions.TrimEntries);
        return listed.Problem is { } refusal
            ? (null, $"{value} cannot be looked up: {refusal}")
            : (rows.FirstOrDefault(row => $" {row} ".Contains($" {value} ", StringComparison.Ordinal)), null);
    }

    private Task<VirshAnswer> AskAsync(string[] command, string input = "")
    {
        var key = string.Join('\n', command.Append(input));
        return _answers.TryGetValue(key, out var answer) ? answer : _answers[key] = client.TryAsync(command, input);
    }
}
