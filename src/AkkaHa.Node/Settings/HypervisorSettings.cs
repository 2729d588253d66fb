using System.Collections.Immutable;
using System.ComponentModel;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Drivers.Commands;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Node.Settings;

/// <summary>The configured hypervisor.</summary>
/// <param name="Type">The default driver, such as <c>qemu</c> or <c>libvirt</c>.</param>
/// <param name="RunDirectory">Pidfiles, sockets and logs of the guests.</param>
/// <param name="Program">The QEMU executable.</param>
/// <param name="Accelerator"><c>tcg</c> or <c>kvm</c>.</param>
/// <param name="Machine">QEMU's machine type.</param>
/// <param name="AllowHostCache">For labs on a file system without O_DIRECT.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record HypervisorSettings(
    string Type, string RunDirectory, string Program, string Accelerator, string Machine, bool AllowHostCache)
{
    /// <summary>The drivers that run beside the default one.</summary>
    public ImmutableList<string> AdditionalTypes { get; init; } = [];

    /// <summary>All configured drivers, the default one first.</summary>
    public IEnumerable<string> Types => AdditionalTypes.Prepend(Type);

    /// <summary>Whether a driver is configured.</summary>
    public bool Has(string type) => Types.Contains(type);

    /// <summary>The CPU model of new guests; null for the highest level that the host supports.</summary>
    public string? Cpu { get; init; }

    /// <summary>The user that QEMU runs as: a name or <c>auto</c>. Null for the daemon's.</summary>
    public string? QemuUser { get; init; }

    /// <summary>Whether QEMU runs under its seccomp filter.</summary>
    public bool QemuSandbox { get; init; }

    /// <summary>Whether Proxmox guests get the start guard.</summary>
    public bool ProxmoxHookscript { get; init; } = true;

    private string ProxmoxTag { get; init; } = "";

    private bool ProxmoxUsesScopes { get; init; }

    /// <summary>The limits of live migrations.</summary>
    public MigrationLimits Migration { get; init; } = new();

    /// <summary>The directory of the administrator's own certificates for migrations; null if there is none.</summary>
    public string? MigrationTlsFolder { get; init; }

    /// <summary>Whether migrations are encrypted if the cluster uses TLS.</summary>
    internal bool IsMigrationTlsAuto { get; init; }

    /// <summary>The memory that QEMU's cgroup allows on top of the guest's; null for no cgroup limit.</summary>
    public long? MemoryOverheadBytes { get; init; }

    /// <summary>The command of <c>exec</c>, or the agent of <c>ocf</c>.</summary>
    public ImmutableList<string> Command { get; init; } = [];

    /// <summary>The URI of this host's libvirt.</summary>
    public string LibvirtUri { get; init; } = "";

    /// <summary>The URI at which other nodes reach this host's libvirt; null disables live migration.</summary>
    public string? LibvirtMigrationUri { get; init; }

    /// <summary>The parameters of an OCF agent.</summary>
    public ImmutableSortedDictionary<string, string> Parameters { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>The start timeout of <c>exec</c> and <c>ocf</c> guests.</summary>
    public TimeSpan StartTimeout { get; init; }

    private bool IsStartTimeoutAuto { get; init; }

    /// <summary>How often <c>exec</c> and <c>ocf</c> poll whether a guest still runs.</summary>
    public TimeSpan MonitorInterval { get; init; }

    /// <summary>What the drivers have read. Released properties above take the place of some of it.</summary>
    internal IEnumerable<object> Options =>
    [
        new QemuDriverOptions(
            Program, Accelerator, Machine, AllowHostCache, Cpu, QemuUser, QemuSandbox, MemoryOverheadBytes),
        new LibvirtOptions(LibvirtUri, LibvirtMigrationUri),
        new ProxmoxOptions(ProxmoxHookscript, ProxmoxTag, ProxmoxUsesScopes),
        new CommandOptions(Command, Parameters, IsStartTimeoutAuto ? null : StartTimeout, MonitorInterval),
        .. OtherOptions,
    ];

    private ImmutableList<object> OtherOptions { get; init; } = [];

    /// <summary>Adds what a driver has read. A new driver needs no case here.</summary>
    internal HypervisorSettings With(object? options) => options switch
    {
        QemuDriverOptions qemu => this with
        {
            Program = qemu.Program,
            Accelerator = qemu.Accelerator,
            Machine = qemu.Machine,
            AllowHostCache = qemu.AllowHostCache,
            Cpu = qemu.Cpu,
            QemuUser = qemu.User,
            QemuSandbox = qemu.Sandbox,
            MemoryOverheadBytes = qemu.MemoryOverheadBytes,
        },
        LibvirtOptions libvirt => this with { LibvirtUri = libvirt.Uri, LibvirtMigrationUri = libvirt.MigrationUri },
        ProxmoxOptions proxmox => this with
        {
            ProxmoxHookscript = proxmox.Hookscript,
            ProxmoxTag = proxmox.Tag,
            ProxmoxUsesScopes = proxmox.UsesScopes,
        },
        CommandOptions commands => this with
        {
            Command = commands.Command,
            Parameters = commands.Parameters,
            StartTimeout = commands.StartTimeout ?? GuestTimeouts.Start(memoryMib: 0),
            IsStartTimeoutAuto = commands.StartTimeout is null,
            MonitorInterval = commands.MonitorInterval,
        },
        null => this,
        _ => this with { OtherOptions = OtherOptions.Add(options) },
    };
}
