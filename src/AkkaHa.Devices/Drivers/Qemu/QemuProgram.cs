using System.Globalization;
using System.Text.Json.Nodes;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Qmp;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;
using Microsoft.Win32.SafeHandles;
using static AkkaHa.Core.Model.Guests.QemuOptions;

namespace AkkaHa.Devices.Drivers.Qemu;

/// <summary>Turns a definition into QEMU's command line.</summary>
internal sealed class QemuProgram(QemuSettings settings, IToolRunner tools) : IGuestProgram
{
    /// <summary>The agent's device in <see cref="AgentChannel.SpareSlot"/>, which is free on both chipsets.</summary>
    public const string SpareAgentDevice = "virtio-serial,addr=0x19";

    // Replicates Proxmox's bus pci.0 behind bridges on Q35, because guests name their NICs by PCI path (enp6s18).
    private static readonly string[] _conventionalBus =
    [
        "-device", "pcie-root-port,id=port1,bus=pcie.0,addr=1c.0,multifunction=on,port=1,chassis=1",
        "-device", "pcie-root-port,id=port2,bus=pcie.0,addr=1c.1,port=2,chassis=2",
        "-device", "pcie-root-port,id=port3,bus=pcie.0,addr=1c.2,port=3,chassis=3",
        "-device", "pcie-root-port,id=port4,bus=pcie.0,addr=1c.3,port=4,chassis=4",
        "-device", "i82801b11-bridge,id=pcidmi,bus=pcie.0,addr=1e.0",
        "-device", "pci-bridge,id=pci.0,bus=pcidmi,addr=1.0,chassis_nr=1",
    ];

    private readonly QemuConfinement _confinement = new(settings, tools);
    private readonly QemuLogins _logins = new(settings.Storages, settings.RunDirectory);

    public string Kind => "qemu";

    public string? Refusal(VmDefinition definition)
    {
        if (definition.Disks.Count == 0)
            return "it has no disk.";
        var problem = definition.Disks.Select(disk => (Device: disk.Path, Problem: DeviceOptions.DiskProblem(disk.Options)))
            .Concat(
                definition.Nics.Select(
                    nic => (Device: $"NIC {nic.Mac}", Problem: DeviceOptions.NicProblem(nic.Options))))
            .FirstOrDefault(found => found.Problem is not null);
        if (problem.Problem is not null)
            return $"its {problem.Device} has invalid options: {problem.Problem}.";
        return QemuArguments.Refusal(definition.ExtraArguments) ?? BridgeRefusal(definition) ?? _confinement.Refusal;
    }

    public IEnumerable<(string Command, JsonObject Arguments)> FirstCommands(VmDefinition definition) =>
        definition.Nics.Index().Where(nic => nic.Item.IsUnplugged)
            .Select(nic => ("set_link", new JsonObject { ["name"] = $"net{Number(nic.Index)}", ["up"] = false }));

    public Task DetectAsync(CancellationToken cancellationToken) => _confinement.DetectAsync(cancellationToken);

    public ChildOptions Command(VmDefinition definition, GuestFiles files) =>
        Command(definition, files, isIncoming: false);

    public ChildOptions IncomingCommand(VmDefinition definition, GuestFiles files) =>
        Command(definition, files, isIncoming: true);

    private ChildOptions Command(VmDefinition definition, GuestFiles files, bool isIncoming)
    {
        List<string> arguments =
        [
            "-accel", settings.Accelerator,
            "-M", definition.Machine ?? settings.Machine,
            "-m", Number(definition.MemoryMib),
            "-smp", Number(definition.Cpus) + (definition.Sockets is { } sockets
                ? $",sockets={Number(sockets)},cores={Number(definition.Cpus / sockets)}"
                : ""),
            "-no-user-config", "-nodefaults", "-display", "none",
            "-S",
            "-name", "guest=" + Escape(definition.GuestName),
            "-uuid", definition.Uuid.ToString(),
            "-pidfile", files.PidFile,
            "-qmp", $"unix:{Escape(files.Socket)},server=on,wait=off",
            "-qmp", $"unix:{Escape(files.SecondSocket)},server=on,wait=off",
            "-chardev", $"socket,id=serial0,path={Escape(files.Console)},server=on,wait=off,"
                + $"logfile={Escape(files.Serial)},logappend=on",
            "-serial", "chardev:serial0",
            "-fw_cfg", $"name={settings.NodeKey},string={Escape(settings.Node.Value)}",
            .. _confinement.Arguments(definition),
        ];
        if (definition.Cpu is { } cpu)
            arguments.AddRange(["-cpu", CpuArgument(cpu)]);
        if (definition.HasLocalTime)
            arguments.AddRange(["-rtc", "base=localtime"]);
        if (definition.GenerationId is { } generation)
            arguments.AddRange(["-device", $"vmgenid,guid={generation}"]);
        if (definition.Display is { } display)
            arguments.AddRange(["-device", Escape(display)]);
        if (definition.Display is not null && !definition.ExtraArguments.Any(a => a is "-vnc" or "--vnc"))
            arguments.AddRange(["-vnc", $"unix:{Escape(files.Vnc)}"]);
        if (definition.HasAgent)
        {
            arguments.AddRange(
            [
                "-chardev", $"socket,id=qga0,path={Escape(files.Agent)},server=on,wait=off",
                "-device", definition.IsAgentInSpareSlot ? SpareAgentDevice : "virtio-serial",
                "-device", "virtserialport,chardev=qga0,name=org.qemu.guest_agent.0",
            ]);
        }

        AddFirmware(arguments, definition);
        AddDisks(arguments, definition);
        List<SafeFileHandle> inherited = [];
        try
        {
            AddNics(arguments, definition, nic => Backend(nic, isIncoming, inherited));
        }
        catch
        {
            inherited.ForEach(handle => handle.Dispose());
            throw;
        }

        arguments.AddRange(definition.ExtraArguments);
        if (isIncoming)
            arguments.AddRange(["-incoming", "defer"]);
        return new ChildOptions(settings.Program, arguments) { Inherited = inherited };
    }

    public string? Advice(string lastOutput) =>
        lastOutput.Contains("unsupported machine type", StringComparison.Ordinal)
            ? $"QEMU on {settings.Node} does not support that machine type. Upgrade QEMU, or choose a type from "
                + $"'{settings.Program} -M help' and run 'akkaha set ID --machine TYPE'."
        : lastOutput.Contains("acl file", StringComparison.Ordinal)
            ? $"Add the line 'allow BRIDGE' to {BridgeAccess.RulesFile} on {settings.Node}."
        : null;

    public StartVerdict Judge(string lastOutput) => StartErrors.Classify(lastOutput);

    public async Task<HypervisorCapabilities> CapabilitiesAsync(CancellationToken cancellationToken)
    {
        await DetectAsync(cancellationToken).ConfigureAwait(false);
        var about = await AskAsync("--version").ConfigureAwait(false);
        var machines = await AskAsync("-M", "help").ConfigureAwait(false);
        var version = about.Output.Split('\n')[0].Trim();
        var capabilities = new HypervisorCapabilities(
            true, true, $"{(version.Length > 0 ? version : settings.Program)}, {settings.Accelerator}");
        // Without a machine type the daemon asks again, so no guest is pinned to defaults from a missing answer.
        return about.TimedOut || machines.TimedOut ? capabilities : capabilities with
        {
            Machine = QemuDefaults.Machine(settings.Machine, machines.Output),
            Cpu = settings.Cpu ?? QemuDefaults.Cpu(settings.Program, settings.Accelerator, version),
        };

        Task<ToolResult> AskAsync(params string[] arguments) =>
            tools.RunAsync(new ToolCommand(settings.Program, arguments, TimeSpan.FromSeconds(5)), cancellationToken);
    }

    private static string Number(int value) => value.ToString(CultureInfo.InvariantCulture);

    // The model "host" needs KVM. Under emulation, "max" replaces it.
    private string CpuArgument(string model) => settings.Accelerator != "kvm" && model.Split(',')[0] == "host"
        ? "max" + model["host".Length..]
        : CpuModel.ForQemu(model);

    // A program with another name or location may connect NICs differently.
    private bool IsPackagedQemu =>
        Path.GetFileName(settings.Program).StartsWith("qemu-system-", StringComparison.Ordinal)
        && Path.GetDirectoryName(settings.Program) is "" or "/usr/bin";

    private string? BridgeRefusal(VmDefinition definition) => IsPackagedQemu
        ? definition.Nics.Where(nic => nic.Bridge != NicDefinition.UserNetwork)
            .Select(nic => settings.Bridges.Problem(nic.Bridge)).FirstOrDefault(problem => problem is not null)
        : null;

    private void AddFirmware(List<string> arguments, VmDefinition definition)
    {
        if (definition.Firmware is not { } firmware)
            return;
        arguments.AddRange(["-drive", $"if=pflash,unit=0,format=raw,readonly=on,file={Escape(firmware.Code)}"]);
        if (firmware.Variables is not { } variables)
            return;
        var format = Format(definition.VariablesLayout.Format);
        var cache = settings.AllowHostCache ? "writethrough" : "none";
        var file = _logins.FileOptions(new VmDisk(variables), arguments) + Locking(variables);
        var options = DeviceOptions.OfImage(definition.VariablesLayout.Options);
        arguments.AddRange(["-drive", $"if=pflash,unit=1,format={format},cache={cache},{file}{options}"]);
    }

    private string Backend(NicDefinition nic, bool isIncoming, List<SafeFileHandle> inherited)
    {
        if (nic.Bridge == NicDefinition.UserNetwork)
            return "user";
        if (!TapDevice.IsAvailable)
            return $"bridge,br={Escape(nic.Bridge)}";
        var tap = $"tap,fd={Inherit(TapDevice.Open(nic.Bridge))}";
        var suitsVhost = settings.Accelerator == "kvm" && nic.Model.StartsWith("virtio-net", StringComparison.Ordinal);
        var vhost = suitsVhost ? TapDevice.OpenVhost(isIncoming) : null;
        return vhost is null ? tap : $"{tap},vhost=on,vhostfd={Inherit(vhost)}";

        string Inherit(SafeFileHandle handle)
        {
            inherited.Add(handle);
            return Number((int)handle.DangerousGetHandle());
        }
    }

    private void AddNics(List<string> arguments, VmDefinition definition, Func<NicDefinition, string> backend)
    {
        var needsConventionalBus = MachineType.IsQ35(definition.Machine ?? settings.Machine)
            && definition.Nics.Any(nic => DeviceOptions.Value(nic.Options, "bus") == "pci.0");
        if (needsConventionalBus)
            arguments.AddRange(_conventionalBus);
        for (var i = 0; i < definition.Nics.Count; i++)
        {
            var nic = definition.Nics[i];
            arguments.AddRange(
            [
                "-netdev", $"{backend(nic)},id=net{Number(i)}",
                "-device",
                $"{Escape(nic.Model)},netdev=net{Number(i)},mac={Escape(nic.Mac)}{DeviceOptions.OfDevice(nic.Options)}",
            ]);
        }
    }

    // With auto-read-only, QEMU reopens a file by name around a migration. By then it has dropped its privileges.
    private string Locking(string path, bool isForced = false) => new VmDisk(path).IsRemote
        ? ""
        : $",file.locking={(isForced || ImageLocks.AreUsed(path, settings.Storages) ? "on" : "off")},auto-read-only=off";

    private static string Format(DiskFormat format) =>
        format switch { DiskFormat.Qcow2 => "qcow2", DiskFormat.Vmdk => "vmdk", _ => "raw" };

    private void AddDisks(List<string> arguments, VmDefinition definition)
    {
        var controllers = new HashSet<DiskBus>();
        for (var i = 0; i < definition.Disks.Count; i++)
        {
            var disk = definition.Disks[i];
            var cache = settings.AllowHostCache ? "writethrough"
                : disk.Cache == DiskCache.DirectSync ? "directsync"
                : "none";
            // QEMU creates the device itself for a disk without options.
            var interfaceName = (disk.Options.Length, disk.Bus) switch
            {
                (0, DiskBus.Ide) => "ide",
                (0, DiskBus.Virtio) => "virtio",
                _ => "none",
            };
            var file = _logins.FileOptions(disk, arguments);
            var (format, locking) = (Format(disk.Format), Locking(disk.Path, definition.IsCanary && settings.LocksCanaries));
            var options = DeviceOptions.OfImage(disk.Options);
            arguments.AddRange(["-drive",
                $"{file},format={format},if={interfaceName},cache={cache}{locking},id=disk{Number(i)}{options}"]);
            if (interfaceName != "none")
                continue;
            if (controllers.Add(disk.Bus) && Controller(disk.Bus, definition) is { } controller)
                arguments.AddRange(["-device", controller]);
            var device = Device(disk, definition.Disks.Take(i).Count(d => d.Bus == DiskBus.Sata));
            arguments.AddRange(["-device", $"{device},drive=disk{Number(i)}{DeviceOptions.OfDevice(disk.Options)}"]);
        }
    }

    private static string? Controller(DiskBus bus, VmDefinition definition) => bus switch
    {
        DiskBus.Scsi => $"{Escape(definition.ScsiController ?? "virtio-scsi-pci")},id=scsi0",
        DiskBus.Sata => "ahci,id=ahci0",
        _ => null,
    };

    private static string Device(VmDisk disk, int sataDisks) => disk.Bus switch
    {
        DiskBus.Scsi => "scsi-hd,bus=scsi0.0",
        DiskBus.Virtio => "virtio-blk-pci",
        DiskBus.Sata => $"ide-hd,bus=ahci0.{Number(sataDisks)}",
        _ => "ide-hd",
    };
}
