using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Drivers.Proxmox;

namespace AkkaHa.Cli.Import;

/// <summary>Translates Proxmox's hardware settings, and their defaults, for QEMU.</summary>
internal static partial class ProxmoxHardware
{
    private const string FirmwareDirectory = "/usr/share/OVMF";
    private const string ProxmoxFirmwareDirectory = "/usr/share/pve-edk2-firmware";
    private const int FirstVirtioSlot = 10;
    private const int LastVirtioWithSlot = 5;
    private const int IdePerBus = 2;

    // The sizes of OVMF's variable store. The firmware expects it at a fixed address, and a block device is larger.
    private const string Variables4M = "size=540672";
    private const string Variables2M = "size=131072";

    // Proxmox pins a Windows guest with an unversioned machine type to 5.1, or since QEMU 9.1 to the version that
    // created it.
    private const string WindowsMachine = "5.1";
    private static readonly Version _pinsWindows = new(9, 1);

    public static bool IsWindows(string? osType) => osType is not null && osType.StartsWith('w');

    /// <summary>The machine type without Proxmox's revision (<c>+pve0</c>), which other QEMU builds reject.</summary>
    public static string Machine(string type, string? osType, string? createdBy)
    {
        if (type is not ("" or "pc" or "q35"))
            return Revision().Replace(type, "");
        var family = type == "q35" ? "q35" : "pc";
        if (!IsWindows(osType))
            return family;
        var version = Version.TryParse(createdBy, out var created) && created >= _pinsWindows
            ? string.Create(CultureInfo.InvariantCulture, $"{created.Major}.{created.Minor}")
            : WindowsMachine;
        return $"{MachineType.FamilyOf(family)}-{version}";
    }

    /// <summary>Translates a CPU setting such as <c>host,flags=+aes;-pcid,hidden=1</c>.</summary>
    public static string? Cpu(ImmutableSortedDictionary<string, string> keys, ImmutableList<string>.Builder notes)
    {
        var value = ProxmoxValue.Parse(keys.GetValueOrDefault("cpu", ""));
        var enlightenments = Enlightenments(keys.GetValueOrDefault("ostype"), keys.GetValueOrDefault("bios"));
        var model = value.Option("cputype") ?? (value.Main.Length > 0 ? value.Main : "kvm64");
        if (model.StartsWith("custom-", StringComparison.Ordinal))
        {
            notes.Add(
                $"cpu: {model} is a custom Proxmox model; the guest gets this cluster's default"
                + (enlightenments is [] ? ". " : $", without Hyper-V's {string.Join(',', enlightenments)}. ")
                + "To change it: 'akkaha set ID --cpu MODEL'.");
            return null;
        }

        IEnumerable<string> flags = model switch
        {
            "kvm64" => ["+lahf_lm", "+sep"],
            "x86-64-v2-AES" => ["+aes"],
            _ => [],
        };
        flags = [.. flags, .. enlightenments, .. ProxmoxFile.List(value.Option("flags") ?? "")];
        foreach (var name in value.Options.Keys.Except(["cputype", "flags", "hidden"]))
            notes.Add($"cpu: {name} is not imported.");
        if (value.Has("hidden"))
            flags = flags.Append("kvm=off");
        return string.Join(',', flags.Distinct(StringComparer.Ordinal).Prepend(model.Replace("-AES", "", StringComparison.Ordinal)));
    }

    /// <summary>What the guest has under Proxmox, by a setting or by default, and will lack.</summary>
    public static IEnumerable<string> Changes(ImmutableSortedDictionary<string, string> keys, ResourceDefinition guest)
    {
        if (keys.GetValueOrDefault("balloon") != "0")
            yield return "balloon: the device is not imported; the guest keeps all its memory.";
        if (guest.Hardware.Display is not null && ProxmoxFile.IsOn(keys.GetValueOrDefault("tablet", "1")))
            yield return "tablet: the device is not imported; the guest has a PS/2 mouse.";
        if (guest.Hardware.Sockets is { } sockets && guest.Cpus % sockets != 0)
            yield return $"sockets: {guest.Cpus} vcpus do not fill {sockets} sockets evenly; the guest gets one.";
        if (ProxmoxFile.IsOn(keys.GetValueOrDefault("numa")))
            yield return "numa: the guest gets one NUMA node.";
        var machine = ProxmoxValue.Parse(keys.GetValueOrDefault("machine", ""));
        foreach (var name in machine.Options.Keys.Where(name => name != "type"))
            yield return $"machine: {name} is not imported.";
    }

    /// <summary>The SCSI controller. Proxmox defaults to an old LSI model, which some guests depend on.</summary>
    public static string ScsiController(string? name) => name switch
    {
        null => "lsi",
        "virtio-scsi-single" => "virtio-scsi-pci",
        _ => name,
    };

    /// <summary>The display adapter; null for a guest whose console is a serial port.</summary>
    public static string? Display(string? text, string? osType)
    {
        var value = ProxmoxValue.Parse(text ?? "");
        var type = value.Option("type") ?? value.Main;
        if (type == "none" || type.StartsWith("serial", StringComparison.Ordinal))
            return null;
        return type switch
        {
            "cirrus" => "cirrus-vga",
            "vmware" => "vmware-svga",
            "virtio" or "virtio-gl" => "virtio-vga",
            "" when osType is "wxp" or "w2k" or "w2k3" => "cirrus-vga",
            _ when type.StartsWith("qxl", StringComparison.Ordinal) => "qxl-vga",
            _ => "VGA",
        };
    }

    /// <summary>The UEFI firmware and its variable store.</summary>
    /// <param name="disk">The value of <c>efidisk0</c>; null if the guest has none.</param>
    /// <param name="machine">The machine type. With Q35, Proxmox uses the Secure Boot firmware.</param>
    /// <param name="disks">Resolves the disk.</param>
    public static FirmwareDefinition Firmware(string? disk, string machine, ProxmoxDisks disks)
    {
        var value = ProxmoxValue.Parse(disk ?? "efitype=4m");
        var is4M = value.Option("efitype") == "4m";
        var code = (is4M, MachineType.IsQ35(machine)) switch
        {
            (true, true) => "OVMF_CODE_4M.secboot.fd",
            (true, false) => "OVMF_CODE_4M.fd",
            _ => "OVMF_CODE.fd",
        };
        var variables = disk is null ? null : disks.Volume("efidisk0", value);
        return new FirmwareDefinition(
            FirmwarePath(code, File.Exists),
            variables is { Format: DiskFormat.Raw }
                ? variables with { Options = is4M ? Variables4M : Variables2M }
                : variables);
    }

    /// <summary>Proxmox's own firmware build if this host has it; otherwise that of the ovmf package.</summary>
    public static string FirmwarePath(string file, Func<string, bool> exists) =>
        new[] { $"{ProxmoxFirmwareDirectory}/{file}", $"{ProxmoxFirmwareDirectory}/legacy/{file}" }.FirstOrDefault(exists)
        ?? $"{FirmwareDirectory}/{file}";

    /// <summary>A disk's address on its bus; null to use the next free one.</summary>
    public static string? BusAddress(string key, string? controller, string machine)
    {
        var number = ProxmoxDisks.Number(key);
        return ProxmoxDisks.Bus(key) switch
        {
            "scsi" when controller is null or "pvscsi" || controller.StartsWith("lsi", StringComparison.Ordinal) =>
                FormattableString.Invariant($"scsi-id={number}"),
            "scsi" => FormattableString.Invariant($"scsi-id=0,lun={number}"),
            "virtio" when number <= LastVirtioWithSlot && !MachineType.IsQ35(machine) =>
                FormattableString.Invariant($"addr=0x{FirstVirtioSlot + number:x}"),
            "ide" when !MachineType.IsQ35(machine) =>
                FormattableString.Invariant($"bus=ide.{number / IdePerBus},unit={number % IdePerBus}"),
            _ => null,
        };
    }

    /// <summary>The settings that can only be expressed as extra QEMU arguments.</summary>
    public static ImmutableList<string> Arguments(ImmutableSortedDictionary<string, string> keys)
    {
        var arguments = ImmutableList.CreateBuilder<string>();
        if (Smbios(ProxmoxValue.Parse(keys.GetValueOrDefault("smbios1") ?? "")) is { Length: > 0 } smbios)
            arguments.AddRange(["-smbios", "type=1" + smbios]);
        if (keys.TryGetValue("acpi", out var acpi) && !ProxmoxFile.IsOn(acpi))
            arguments.AddRange(["-machine", "acpi=off"]);
        if (keys.TryGetValue("reboot", out var reboot) && !ProxmoxFile.IsOn(reboot))
            arguments.AddRange(["-no-reboot"]);
        if (keys.TryGetValue("rng0", out var rng))
        {
            var value = ProxmoxValue.Parse(rng);
            arguments.AddRange(["-object", $"rng-random,id=rng0,filename={value.Option("source") ?? value.Main}"]);
            arguments.AddRange(
            [
                "-device",
                $"virtio-rng-pci,rng=rng0,max-bytes={value.Option("max_bytes") ?? "1024"},period={value.Option("period") ?? "1000"}",
            ]);
        }

        if (keys.TryGetValue("watchdog", out var watchdog))
        {
            var value = ProxmoxValue.Parse(watchdog);
            arguments.AddRange(["-device", value.Option("model") ?? (value.Main.Length > 0 ? value.Main : "i6300esb")]);
            if (value.Option("action") is { } action)
                arguments.AddRange(["-watchdog-action", action]);
        }

        return arguments.ToImmutable();
    }

    // Without these, Windows keeps time badly and spins on locks. Proxmox gives none to Windows 7 with UEFI.
    private static string[] Enlightenments(string? osType, string? bios)
    {
        string[] ofVista = ["hv-spinlocks=0x1fff", "hv-vapic", "hv-time", "hv-reset", "hv-vpindex", "hv-runtime"];
        return (osType, bios) switch
        {
            ("wvista" or "w2k8" or "win7", "ovmf") => [],
            ("wvista" or "w2k8", _) => ofVista,
            (['w', 'i', 'n', ..], _) => [.. ofVista, "hv-relaxed", "hv-synic", "hv-stimer", "hv-ipi"],
            _ => [],
        };
    }

    // Windows licenses can be tied to the SMBIOS fields.
    private static string Smbios(ProxmoxValue value) => string.Concat(
        from field in value.Options
        where field.Key is not ("uuid" or "base64")
        let text = value.Has("base64") ? Encoding.UTF8.GetString(Convert.FromBase64String(field.Value)) : field.Value
        select "," + DeviceOptions.Write(field.Key, text));

    [GeneratedRegex(@"(\+pve\d+)?(\.pxe)?\z", RegexOptions.CultureInvariant)]
    private static partial Regex Revision();
}
