using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Cli.Import;

/// <summary>A guest that was read from Proxmox.</summary>
/// <param name="Definition">The resource that it becomes.</param>
/// <param name="Notes">What was not imported, for the operator to review.</param>
internal sealed record ImportedGuest(ResourceDefinition Definition, ImmutableList<string> Notes)
{
    public ResourceGroup? Group { get; init; }

    /// <summary>The affinity rules that name it, with all their resources.</summary>
    public ImmutableList<AffinityRule> Rules { get; init; } = [];
}

/// <summary>Converts a Proxmox guest's file (<c>/etc/pve/qemu-server/100.conf</c>) into a resource.</summary>
internal static class ProxmoxGuest
{
    private const int DefaultMemoryMib = 512;
    private const int FirstBootIndex = 100;

    // Keys that need no note: they are imported, or do not matter here.
    private static readonly string[] _keysWithoutNote =
    [
        "name", "memory", "cores", "sockets", "smbios1", "bios", "efidisk0", "args", "onboot", "template", "boot",
        "bootdisk", "scsihw", "ostype", "vmgenid", "meta", "numa", "description", "tags", "balloon", "shares", "digest",
        "vcpus", "cpu", "machine", "vga", "tablet", "keyboard", "localtime", "hotplug", "protection", "arch", "acpi",
        "reboot", "rng0", "watchdog", "autostart", "migrate_speed", "migrate_downtime", "vmstatestorage",
        "spice_enhancements",
    ];

    private static readonly string[] _cloudInit =
        ["ciuser", "cipassword", "citype", "ciupgrade", "cicustom", "searchdomain", "nameserver", "sshkeys"];

    /// <summary>Reads a guest.</summary>
    /// <param name="id">The resource.</param>
    /// <param name="newUuid">Its UUID, if the file names none.</param>
    /// <param name="lines">The file.</param>
    /// <param name="storages">The storages of the cluster (<c>/etc/pve/storage.cfg</c>).</param>
    /// <param name="ha">Proxmox's HA settings, if any.</param>
    /// <param name="without">The keys that the operator skips.</param>
    /// <exception cref="FormatException">The guest cannot be highly available; says why and what to do.</exception>
    public static ImportedGuest Read(
        ResourceId id, Guid newUuid, IEnumerable<string> lines,
        ImmutableSortedDictionary<string, ProxmoxStorage> storages, ProxmoxHa? ha = null,
        params IReadOnlyCollection<string> without)
    {
        var all = ProxmoxFile.Guest(lines);
        if (without.FirstOrDefault(key => !all.ContainsKey(key)) is { } unknown)
            throw new FormatException(
                $"--without {unknown}: {id} has no such key in that file; expected some of {string.Join(", ", all.Keys)}.");
        var keys = all.RemoveRange(without.Where(key => key != "template"));
        if ((ha?.Obstacle(id) ?? ProxmoxObstacles.First(id, keys)) is { } obstacle)
            throw new FormatException(obstacle);

        var notes = ImmutableList.CreateBuilder<string>();
        var bootOrder = BootOrder(keys);
        var machine = Machine(keys);
        var disks = new ProxmoxDisks(id, storages, notes);
        var names = ProxmoxDisks.Ordered(keys, bootOrder).ToList();
        if (names.Count == 0)
            throw new FormatException($"{id} has no disk in that file; at least one is required.");
        foreach (var key in keys.Keys.Where(key => ProxmoxDisks.IsDrive(key) && ProxmoxDisks.IsCd(keys[key])))
            notes.Add($"{key}: the CD-ROM drive is not imported.");
        var ours = ha?.Of(id) ?? HaSettings.None;
        var definition = new ResourceDefinition(
            id, Uuid(keys) ?? newUuid, keys.GetValueOrDefault("name") ?? "", Memory(keys),
            Number(keys, "vcpus", Number(keys, "cores", 1) * Number(keys, "sockets", 1)),
            [.. names.Select(key => disks.Read(key, keys[key], PositionOptions(key, names, bootOrder, keys, machine)))])
        {
            BootOrder = int.TryParse(
                ProxmoxValue.Parse(keys.GetValueOrDefault("startup") ?? "") is var startup
                    ? startup.Option("order") ?? startup.Main
                    : "",
                NumberStyles.None, CultureInfo.InvariantCulture, out var order) ? order : null,
            Group = ours.Group?.Name,
            Failback = ours.Failback,
            MaxRestart = ours.MaxRestart,
            MaxRelocate = ours.MaxRelocate,
            IsExemptFromBalancing = ours.IsExemptFromBalancing,
            Hardware = new GuestHardware
            {
                Nics =
                [
                    .. keys.Keys.Where(IsNic).OrderBy(ProxmoxDisks.Number)
                        .Select(key => ProxmoxNic.Read(id, key, keys[key], bootOrder.IndexOf(key), notes)),
                ],
                Firmware = keys.GetValueOrDefault("bios") == "ovmf"
                    ? ProxmoxHardware.Firmware(keys.GetValueOrDefault("efidisk0"), machine, disks)
                    : null,
                ExtraArguments = Arguments(id, keys),
                Machine = machine,
                Cpu = ProxmoxHardware.Cpu(keys, notes),
                Sockets = Number(keys, "sockets", 1),
                ScsiController = names.Any(key => ProxmoxDisks.Bus(key) == "scsi")
                    ? ProxmoxHardware.ScsiController(keys.GetValueOrDefault("scsihw"))
                    : null,
                Display = ProxmoxHardware.Display(keys.GetValueOrDefault("vga"), keys.GetValueOrDefault("ostype")),
                HasLocalTime = keys.TryGetValue("localtime", out var local)
                    ? ProxmoxFile.IsOn(local)
                    : ProxmoxHardware.IsWindows(keys.GetValueOrDefault("ostype")),
                GenerationId = Guid.TryParse(keys.GetValueOrDefault("vmgenid"), out var generation) ? generation : null,
            },
        };
        notes.AddRange([.. SkippedKeyNotes(keys), .. ProxmoxHardware.Changes(keys, definition)]);
        notes.AddRange(ha?.Infeasible ?? []);
        return new ImportedGuest(definition, notes.ToImmutable()) { Group = ours.Group, Rules = ours.Rules };
    }

    public static string BootIndex(int position) => string.Create(CultureInfo.InvariantCulture, $"bootindex={FirstBootIndex + position}");

    private static bool IsNic(string key) => ProxmoxDisks.Bus(key) == "net" && key.Length > "net".Length;

    // Parses "order=ide2;scsi0;net0", or the older "cdn" with "bootdisk: scsi0". CD-ROM drives are skipped.
    private static ImmutableList<string> BootOrder(ImmutableSortedDictionary<string, string> keys)
    {
        var boot = ProxmoxValue.Parse(keys.GetValueOrDefault("boot") ?? "");
        var order = boot.Option("order") is { } given
            ? ProxmoxFile.List(given)
            : (boot.Option("legacy") ?? (boot.Main.Length > 0 ? boot.Main : "cdn")).SelectMany(letter => letter switch
            {
                'c' => keys.TryGetValue("bootdisk", out var disk) ? [disk] : ProxmoxDisks.Ordered(keys, []).Take(1),
                'n' => keys.Keys.Where(IsNic).OrderBy(ProxmoxDisks.Number),
                _ => Enumerable.Empty<string>(),
            });
        bool IsBootable(string key) => keys.TryGetValue(key, out var value)
            && (IsNic(key) || (ProxmoxDisks.IsDrive(key) && !ProxmoxDisks.IsCd(value)));
        return [.. order.Where(IsBootable)];
    }

    // If the boot order reorders the disks of a bus, each gets an explicit address: the guest may identify its disks by
    // their order.
    private static IEnumerable<string> PositionOptions(
        string key, List<string> names, ImmutableList<string> bootOrder, ImmutableSortedDictionary<string, string> keys,
        string machine)
    {
        if (bootOrder.IndexOf(key) is >= 0 and var position)
            yield return BootIndex(position);
        var numbers = names.Where(name => ProxmoxDisks.Bus(name) == ProxmoxDisks.Bus(key)).Select(ProxmoxDisks.Number).ToList();
        var isReordered = !numbers.SequenceEqual(numbers.Order());
        if (isReordered && ProxmoxHardware.BusAddress(key, keys.GetValueOrDefault("scsihw"), machine) is { } address)
            yield return address;
    }

    private static string Machine(ImmutableSortedDictionary<string, string> keys)
    {
        var value = ProxmoxValue.Parse(keys.GetValueOrDefault("machine") ?? "");
        var type = value.Option("type") ?? value.Main;
        var createdBy = ProxmoxValue.Parse(keys.GetValueOrDefault("meta") ?? "").Option("creation-qemu");
        return ProxmoxHardware.Machine(type, keys.GetValueOrDefault("ostype"), createdBy);
    }

    private static ImmutableList<string> Arguments(ResourceId id, ImmutableSortedDictionary<string, string> keys)
    {
        try
        {
            ImmutableList<string> arguments =
                [.. ProxmoxHardware.Arguments(keys), .. ShellWords.Split(keys.GetValueOrDefault("args") ?? "")];
            return QemuArguments.Refusal(arguments) is { } refusal
                ? throw new FormatException(
                    $"{refusal} Remove it in Proxmox ('qm set {id.Number} --args …'), "
                    + "or skip all arguments: --without args.")
                : arguments;
        }
        catch (FormatException e)
        {
            throw new FormatException($"{id}: in its args, {e.Message}", e);
        }
    }

    private static IEnumerable<string> SkippedKeyNotes(ImmutableSortedDictionary<string, string> keys)
    {
        var cloudInit = keys.Keys.Where(key => _cloudInit.Contains(key) || ProxmoxDisks.Bus(key) == "ipconfig").ToList();
        if (cloudInit.Count > 0)
        {
            yield return $"{string.Join(", ", cloudInit)}: cloud-init settings are not imported; "
                + "the guest keeps those of its last start.";
        }
        foreach (var (key, value) in keys)
        {
            var isStartupWithoutDelays = key == "startup"
                && !value.Contains("up=", StringComparison.Ordinal)
                && !value.Contains("down=", StringComparison.Ordinal);
            if (isStartupWithoutDelays)
                continue;
            if (_keysWithoutNote.Contains(key) || cloudInit.Contains(key) || ProxmoxDisks.IsDrive(key) || IsNic(key))
                continue;
            yield return ProxmoxDisks.Bus(key) switch
            {
                "agent" when !value.StartsWith('0') => $"{key}: {value} is not imported; for a health check, "
                    + "run 'akkaha set ID --health guest-agent'.",
                "unused" => $"{key}: {value} is not attached, and is left in place.",
                "startup" => $"{key}: {value}: only the order is imported; "
                    + "see 'akkaha set ID --start-delay' and '--after'.",
                "parent" =>
                    $"{key}: the snapshot {value} stays in the guest's disks, but AkkaHa cannot roll back to it.",
                "serial" => $"{key}: the output of the first serial port is logged on the guest's node.",
                _ => $"{key}: {value} is not imported.",
            };
        }
    }

    private static Guid? Uuid(ImmutableSortedDictionary<string, string> keys) =>
        Guid.TryParse(ProxmoxValue.Parse(keys.GetValueOrDefault("smbios1") ?? "").Option("uuid"), out var known) ? known : null;

    // A number, or "current=2048".
    private static int Memory(ImmutableSortedDictionary<string, string> keys)
    {
        var value = ProxmoxValue.Parse(keys.GetValueOrDefault("memory") ?? "");
        var text = value.Option("current") ?? value.Main;
        return text.Length == 0 ? DefaultMemoryMib : PositiveInteger("memory", text);
    }

    private static int Number(ImmutableSortedDictionary<string, string> keys, string key, int defaultValue) =>
        keys.TryGetValue(key, out var text) ? PositiveInteger(key, text) : defaultValue;

    private static int PositiveInteger(string key, string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0
            ? number
            : throw new FormatException($"{key} is '{text}' in that file; expected a whole number above 0.");
}
