using System.Text.Json.Nodes;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;
using static AkkaHa.Core.Model.Guests.QemuOptions;

namespace AkkaHa.Devices.Drivers.Proxmox.Copies;

/// <summary>A writable drive of a copy, under its key in the guest's configuration.</summary>
/// <param name="Key">Such as <c>scsi0</c>.</param>
/// <param name="File">Its scratch image.</param>
/// <param name="Bytes">Its size if the machine dictates one, as for UEFI variables.</param>
internal sealed record CopyDrive(string Key, string File, long? Bytes);

/// <summary>
/// Turns the output of <c>qm showcmd</c> into the command of a copy. It keeps only what it knows to be harmless,
/// because the original names the guest's real disks, sockets, taps and devices.
/// </summary>
internal sealed class CopyCommand
{
    private const string DrivePrefix = "drive-";

    private static readonly string[] KeptFlags = ["-nodefaults", "-no-acpi", "-no-hpet", "-no-reboot"];

    private static readonly string[] KeptOptions =
    [
        "-acpitable", "-bios", "-boot", "-cpu", "-global", "-k", "-m", "-machine", "-numa", "-overcommit", "-rtc",
        "-smp", "-vga", "-watchdog-action",
    ];

    // The guest cannot tell that these are missing.
    private static readonly string[] HostOptions =
    [
        "-daemonize", "-display", "-id", "-iscsi", "-loadstate", "-mem-path", "-mem-prealloc", "-mon", "-name",
        "-no-shutdown", "-nographic", "-pidfile", "-S", "-spice", "-vnc",
    ];

    private static readonly string[] KeptObjects =
    [
        "iothread", "memory-backend-memfd", "memory-backend-ram", "rng-random", "sev-guest", "sev-snp-guest",
        "tdx-guest", "throttle-group",
    ];

    private static readonly string[] HostDevices = ["vfio-", "vhost-", "usb-host", "usb-redir", "ivshmem"];

    private readonly ProxmoxConfig _config;
    private readonly NodeName _node;
    private readonly string _directory;
    private readonly HashSet<string> _emptied = [];

    public CopyCommand(IReadOnlyList<string> shown, ProxmoxConfig config, NodeName node, string directory)
    {
        (_config, _node, _directory) = (config, node, directory);
        // With a CPU affinity, taskset comes first.
        var words = shown.SkipWhile(word => !IsQemu(word)).ToList();
        Program = words.FirstOrDefault() ?? throw new IOException("'qm showcmd' printed no QEMU command");
        Arguments.AddRange(["-name", RehearsalCopy.NameOn(node), "-S", "-display", "none", "-daemonize"]);
        Arguments.AddRange(["-pidfile", PidFile, "-qmp", $"unix:{Escape(Monitor)},server=on,wait=off"]);

        // The user's own arguments come last, and may be anything.
        var own = ShellWords.Split(config.Keys.GetValueOrDefault("args", ""));
        var generated = words[1..Math.Max(1, words.Count - own.Count)];
        for (var at = 0; at < generated.Count; at++)
            Add(generated[at], generated.ElementAtOrDefault(at + 1) is [not '-', ..] ? generated[++at] : "");
        var harmless = RehearsalCopy.Harmless(own);
        Arguments.AddRange(harmless);
        if (harmless.Count < own.Count)
            Omitted.Add("extra QEMU arguments");
    }

    public string Program { get; }

    public List<string> Arguments { get; } = [];

    public List<CopyDrive> Drives { get; } = [];

    /// <summary>The names of its network back ends, whose links are to be taken down.</summary>
    public List<string> Links { get; } = [];

    public List<string> Omitted { get; } = [];

    public string PidFile => Path.Combine(_directory, "pid");

    public string Monitor => Path.Combine(_directory, "qmp");

    public string AgentSocket => Path.Combine(_directory, "qga");

    public string TpmSocket => Path.Combine(_directory, "tpm");

    private static bool IsQemu(string word) =>
        Path.GetFileName(word) == "kvm" || Path.GetFileName(word).StartsWith("qemu-system-", StringComparison.Ordinal);

    private void Add(string option, string value)
    {
        if (KeptFlags.Contains(option))
            Arguments.Add(option);
        else if (Rewritten(option, value, ProxmoxValue.Parse(value)) is { } kept)
            Arguments.AddRange([option, kept]);
    }

    private string? Rewritten(string option, string value, ProxmoxValue parts) => option switch
    {
        _ when KeptOptions.Contains(option) => value,
        _ when HostOptions.Contains(option) => null,
        "-readconfig" when value.StartsWith("/usr/share/qemu-server/", StringComparison.Ordinal) => value,
        "-smbios" when parts.Option("uuid") is { } uuid =>
            value.Replace(uuid, $"{RehearsalCopy.UuidOn(_node)}", StringComparison.Ordinal),
        "-smbios" or "-tpmdev" => value,
        "-audiodev" => $"none,id={parts.Option("id")}",
        "-netdev" => Link(parts.Option("id")!),
        "-chardev" => Channel(parts.Option("id")),
        "-object" => HostObject(value, parts),
        "-device" => Device(value, parts),
        "-blockdev" => BlockNode(value),
        "-drive" => Drive(value, parts),
        _ => Omit($"option {option}"),
    };

    // A hub without a second port leads nowhere.
    private string Link(string id)
    {
        Links.Add(id);
        return $"hubport,id={id},hubid={Links.Count}";
    }

    private string? Channel(string? id) => id switch
    {
        "qmp" or "qmp-event" => null,
        "qga0" => $"socket,id={id},path={Escape(AgentSocket)},server=on,wait=off",
        "tpmchar" => $"socket,id={id},path={Escape(TpmSocket)}",
        _ => $"null,id={id}",
    };

    private string? HostObject(string value, ProxmoxValue parts)
    {
        var type = value is ['{', ..] ? (string?)JsonNode.Parse(value)!["qom-type"] : parts.Main;
        if (KeptObjects.Contains(type))
            return value;
        if (type != "memory-backend-file")
            return Omit($"object {type}");
        Omit(parts.Option("id") == "ivshmem" ? "shared memory" : "huge pages");
        return $"memory-backend-ram,id={parts.Option("id")},size={parts.Option("size")}";
    }

    private string? Device(string value, ProxmoxValue parts)
    {
        if (HostDevices.Any(prefix => parts.Main.StartsWith(prefix, StringComparison.Ordinal)))
            return Omit("host devices");
        if (parts.Option("drive") is { } drive && _emptied.Contains(drive))
            value = value.Replace($",drive={drive}", "", StringComparison.Ordinal);
        return parts.Main switch
        {
            "scsi-block" or "scsi-generic" => "scsi-hd" + value[parts.Main.Length..],
            "virtio-vga-gl" or "virtio-gpu-gl" => "virtio-vga" + value[parts.Main.Length..],
            _ => value,
        };
    }

    private string? BlockNode(string value)
    {
        var node = JsonNode.Parse(value)!;
        var name = (string)node["node-name"]!;
        if (name == "pflash0" || ValueOf(name).IsIso)
            return value;
        if (ValueOf(name).IsCd)
            return Empty(name);
        var file = new JsonObject { ["driver"] = "file", ["filename"] = Scratch(name, (long?)node["file"]?["size"]) };
        return new JsonObject { ["driver"] = "qcow2", ["node-name"] = name, ["file"] = file }.ToJsonString();
    }

    private string? Drive(string value, ProxmoxValue parts)
    {
        var (name, isFlash) = (parts.Option("id") ?? "", parts.Option("if") == "pflash");
        if ((isFlash && parts.Option("unit") == "0") || ValueOf(name).IsIso)
            return value;
        if (ValueOf(name).IsCd)
            return Empty(name);
        var file = Scratch(name, long.TryParse(parts.Option("size"), out var bytes) ? bytes : null);
        return $"{(isFlash ? "if=pflash,unit=1" : "if=none")},id={name},format=qcow2,file={Escape(file)}";
    }

    private ProxmoxValue ValueOf(string drive) => ProxmoxValue.Parse(_config.Keys.GetValueOrDefault(KeyOf(drive), ""));

    private static string KeyOf(string drive) => drive.Replace(DrivePrefix, "", StringComparison.Ordinal);

    private string? Empty(string drive)
    {
        _emptied.Add(drive);
        return ValueOf(drive).Volume == "none" ? null : Omit($"medium in {KeyOf(drive)}");
    }

    private string Scratch(string drive, long? bytes)
    {
        Drives.Add(new(KeyOf(drive), Path.Combine(_directory, $"disk{Drives.Count}.qcow2"), bytes));
        return Drives[^1].File;
    }

    private string? Omit(string what)
    {
        Omitted.Add(what);
        return null;
    }
}
