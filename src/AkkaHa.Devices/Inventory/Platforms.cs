using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Inventory.Qmp;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Inventory;

/// <summary>
/// Recognizes the processes of libvirt and Proxmox. That must work without their drivers: the watchdog feeder has
/// none, and a guest may have been started on a platform that this node is not configured for.
/// </summary>
internal static class Platforms
{
    /// <summary>How the name of the guest begins with which a node proves that it can start one.</summary>
    public const string TrialName = "akkaha-trial-start";

    private const string ProxmoxRunDirectory = "/run/qemu-server/";

    /// <summary>
    /// Whether a platform runs a guest of a run directory, including one from another node. If libvirt is among
    /// the <paramref name="drivers"/>, its guests count even if the directory has lost its marker.
    /// </summary>
    public static bool AnyGuestIn(string runDirectory, string[] drivers, IReadOnlySet<int> except)
    {
        var known = new TraitFile(runDirectory);
        var usesLibvirt = File.Exists(LibvirtMarker(runDirectory)) || drivers.Contains("libvirt");
        return (usesLibvirt && LibvirtGuests(known.Names()).Any(guest => !except.Contains(guest.Id)))
            || new ProxmoxProcesses(new ProxmoxHost()).AnyManaged(known, except);
    }

    /// <summary>The VMs that the drivers of a run directory run, each with the way to its monitor.</summary>
    /// <param name="runDirectory">The run directory.</param>
    /// <param name="libvirtUri">The node's libvirt; null if it uses none.</param>
    /// <param name="time">The clock.</param>
    /// <exception cref="IOException">The list of guests cannot be read.</exception>
    public static IEnumerable<HostVm> VmsIn(string runDirectory, string? libvirtUri, TimeProvider time)
    {
        var (known, proxmox) = (new TraitFile(runDirectory), new ProxmoxHost());
        var own =
            from guest in HostInventory.GuestsIn(runDirectory)
            let files = new GuestFiles(runDirectory, guest.Name)
            select Vm(guest.Name, guest.Id, new QmpMonitor(files.SecondSocket, files.Agent, time));
        var ofLibvirt =
            from guest in libvirtUri is null ? [] : LibvirtGuests(known.Names())
            where !guest.Process.IsOfAnotherMachine
            select Vm(guest.Name, guest.Id, new DomainMonitor(guest, new Virsh(libvirtUri!, new ToolRunner(time))));
        var ofProxmox =
            from id in new ProxmoxProcesses(proxmox).Managed(known)
            where id.Kind == ResourceKind.Vm
            let monitor = new QmpMonitor(proxmox.RunFile(id, "qmp"), proxmox.RunFile(id, "qga"), time)
            select Vm(VmDefinition.NameOf(id), new ProxmoxProcesses(proxmox).Find(id)?.Id, monitor);
        return own.Concat(ofLibvirt).Concat(ofProxmox).OfType<HostVm>();

        static HostVm? Vm(string name, int? pid, IGuestMonitor monitor) =>
            ResourceId.TryParse(name.Replace('-', ':'), out var id)
            && pid is not null && HostInventory.Find(pid.Value) is { } process
                ? new HostVm(id, process, monitor)
                : null;
    }

    /// <summary>The containers that the drivers of a run directory run.</summary>
    /// <exception cref="IOException">The list of guests cannot be read.</exception>
    public static IEnumerable<HostContainer> ContainersIn(string runDirectory)
    {
        var proxmox = new ProxmoxProcesses(new ProxmoxHost());
        return proxmox.Managed(new TraitFile(runDirectory)).Select(proxmox.Container).OfType<HostContainer>();
    }

    /// <summary>
    /// Whether a process that matches a guest is not the matcher's to report. The Proxmox driver finds Proxmox's own
    /// processes by their pidfiles, whatever the guests are called.
    /// </summary>
    public static bool IsLeftToDriver(GuestTraits guest, CommandLine commandLine) =>
        guest.Driver == DriverDefinition.Proxmox
        && (ProxmoxPidFile(commandLine) is not null || commandLine.IsNameAlone);

    /// <summary>The UUID by which a driver knows a QEMU's guest, if it is not the one on the command line.</summary>
    public static Guid? DerivedUuidOf(CommandLine commandLine) =>
        ProxmoxPidFile(commandLine) is { } file && FoundGuest.IdOf(Path.GetFileNameWithoutExtension(file)) is { } id
            ? ProxmoxHost.UuidOf(id)
            : null;

    /// <summary>The guest's number, which Proxmox passes in an option of its own.</summary>
    public static string? NumberOf(CommandLine commandLine) => commandLine.ValueOf("-id");

    /// <summary>Whether a QEMU is only asked for its version or capabilities, or is a trial start.</summary>
    public static bool IsProbe(CommandLine commandLine) => IsTrial(commandLine.GuestName)
        || commandLine.Arguments.Any(argument => argument is "-version" or "--version" or "-help" or "--help" or "-h")
        || QemuOptions.Of(commandLine.Arguments).Any(option => (option.Name, option.Value.Split(',')[0])
            is ("machine" or "M", "none")
            or ("machine" or "M" or "device" or "cpu" or "accel", "help" or "?"));

    public static bool IsTrial(string guestName) => guestName.StartsWith(TrialName, StringComparison.Ordinal);

    /// <summary>
    /// Whether a process that a VM's pidfile or cgroup names is its QEMU. A stale pidfile may name any process, and a
    /// killed QEMU loses its command line before its last write.
    /// </summary>
    public static bool IsProxmoxVm(HostProcess process, ResourceId id) =>
        process.IsQemu && (process.CommandLine.IsNameAlone || ProxmoxPidFile(process.CommandLine)
            ?.EndsWith($"{ProxmoxRunDirectory}{ProxmoxHost.Vmid(id)}.pid", StringComparison.Ordinal) == true);

    /// <summary>
    /// Finds the guests that have a resource's name or UUID, whether HA started them (here or before a manual
    /// migration) or someone else did. libvirt is not queried: it may hang or be down while they run.
    /// </summary>
    /// <param name="known">The resource names by guest UUID; null if they are not known yet.</param>
    public static IReadOnlyList<LibvirtProcess> LibvirtGuests(IReadOnlyDictionary<Guid, string>? known = null) =>
        [.. HostInventory.Processes().Select(process => LibvirtProcess.Of(process, known)).OfType<LibvirtProcess>()];

    /// <summary>The domain's name; null if the monitor channel that marks libvirt's guests is missing.</summary>
    public static string? LibvirtDomainOf(CommandLine commandLine) =>
        commandLine.Mentions("id=charmonitor") ? commandLine.GuestName : null;

    public static List<TimeSpan> LibvirtDaemonAges() =>
    [
        .. from process in HostInventory.Processes()
           where process.Stat.Name is "libvirtd" or "virtqemud" or "virtlxcd" or "virtxend" or "virtchd"
               && !process.IsOfAnotherMachine
           select process.Stat.Uptime(),
    ];

    /// <summary>
    /// Whether a process has a variable and is a <c>virsh</c> that asks libvirt to start a guest. One that stays
    /// attached to the console, or whose exit destroys the guest, is not.
    /// </summary>
    public static bool IsVirshStart(HostProcess process, string variable) =>
        process.Stat.Name == "virsh" && process.Variable(variable) is not null
        && process.CommandLine.Arguments.SelectMany(argument => argument.Split(' ')).ToList() is var words
        && words.Exists(word => word is "create" or "start" or "restore")
        && !words.Exists(word => word is "--console" or "--autodestroy");

    /// <summary>
    /// Records in the run directory that this node's guests run under libvirt. The watchdog feeder and a daemon with
    /// other settings know only that directory.
    /// </summary>
    public static void WriteLibvirtMarker(string runDirectory, NodeName node)
    {
        var marker = LibvirtMarker(runDirectory);
        // If the marker exists already, a full run directory must not keep the daemon from starting.
        if (File.Exists(marker) && File.ReadAllText(marker) == node.Value)
            return;
        // The feeder must never read a partial file.
        AtomicFile.Write(marker, node.Value);
    }

    private static string LibvirtMarker(string runDirectory) => Path.Combine(runDirectory, "libvirt.node");

    private static string? ProxmoxPidFile(CommandLine commandLine) =>
        commandLine.ValueOf("-pidfile") is { } file && file.Contains(ProxmoxRunDirectory, StringComparison.Ordinal)
            ? file
            : null;
}

/// <summary>A managed VM's process on this host.</summary>
internal sealed record HostVm(ResourceId Id, HostProcess Process, IGuestMonitor Monitor);

/// <summary>
/// A libvirt guest in the process table. <c>Domain</c> is its name in libvirt, which differs for an adopted domain.
/// <c>StartedOn</c> is the node that started it, even after a manual migration, and null after a manual start.
/// </summary>
internal sealed record LibvirtProcess(HostProcess Process, string Name, string Domain, Guid Uuid, string? StartedOn)
{
    private const string NodeKey = "name=opt/i,string=";

    public int Id => Process.Id;

    /// <summary>The argument that names the starting node, for the guest and for readers of its command line.</summary>
    public static string NodeArgument(NodeName node) => NodeKey + node.Value;

    public static bool IsNodeArgument(string? argument) =>
        argument?.StartsWith(NodeKey, StringComparison.Ordinal) == true;

    /// <summary>Whether it may have come from another node.</summary>
    public bool IsFromElsewhere(NodeName node) => StartedOn is not null && StartedOn != node.Value;

    public static LibvirtProcess? Of(HostProcess process, IReadOnlyDictionary<Guid, string>? known)
    {
        var commandLine = process.CommandLine;
        if (Platforms.LibvirtDomainOf(commandLine) is not { } domain
            || !Guid.TryParse(commandLine.ExactValueOf("-uuid"), out var uuid))
            return null;
        var startedOn = commandLine.Arguments.FirstOrDefault(IsNodeArgument)?[NodeKey.Length..];
        // The name alone does not identify an HA guest: an administrator may have an unrelated vm-100.
        var isNamed = startedOn is not null && ResourceId.TryParse(domain.Replace('-', ':'), out _);
        var name = known?.GetValueOrDefault(uuid) ?? (isNamed ? domain : null);
        return name is null ? null : new LibvirtProcess(process, name, domain, uuid, startedOn);
    }
}
