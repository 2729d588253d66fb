using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>A value of <c>akkaha.hypervisor.type</c>: a driver's capabilities, settings and checks.</summary>
internal abstract class DriverType(string name)
{
    public string Name => name;

    /// <summary>Its steps of <c>akkaha setup</c> and checks of <c>akkaha doctor</c>.</summary>
    public DriverSetup Setup { get; protected init; } = new();

    public Acceleration Acceleration { get; protected init; }

    /// <summary>The owner of its files in the run directory. Two drivers with one owner cannot share a node.</summary>
    public Type? RunFilesOwner { get; protected init; }

    public bool CanBeAdditional { get; protected init; } = true;

    /// <summary>Whether its guests can be started in a way that another driver's start guard does not see.</summary>
    public bool CanBypassGuard { get; protected init; } = true;

    /// <summary>Whether its guests end with the daemon's process.</summary>
    public bool IsInProcess { get; protected init; }

    /// <summary>Whether AkkaHa knows the Ceph clients of its guests, so that Ceph can fence them.</summary>
    public bool HasKnownCephClients { get; protected init; }

    /// <summary>Whether it locks disk images, whatever the storage's settings say.</summary>
    public bool AlwaysLocksImages { get; protected init; }

    /// <summary>Whether its platform activates logical volumes, also for backups of stopped guests.</summary>
    public bool ActivatesVolumes { get; protected init; }

    /// <summary>Whether systemd kills its guests at a shutdown, unless the daemon's unit is ordered for them.</summary>
    public bool NeedsUnitOrder { get; protected init; }

    /// <summary>Whether its platform may start after the daemon, which then polls for the guest defaults.</summary>
    public bool ReportsDefaultsLate { get; protected init; }

    /// <summary>How long its platform lets a guest shut down by default; zero if it has no such limit.</summary>
    public virtual TimeSpan StopTimeout => TimeSpan.Zero;

    /// <summary>How long the HA of its platform waits for a silent host; zero if the platform has none.</summary>
    public virtual TimeSpan SilentGrace => TimeSpan.Zero;

    /// <summary>The accelerator that the node's settings give its guests; null if they give none.</summary>
    public virtual string? AcceleratorOf(DriverNode node) => null;

    /// <summary>The program that cleans up after a failed start, if it needs one.</summary>
    public string? CleanupProgram { get; protected init; }

    /// <summary>Reads its keys below <c>akkaha.hypervisor</c>. Unused drivers do too, to find typos.</summary>
    /// <param name="section">That section.</param>
    /// <param name="types">The names of the node's drivers.</param>
    /// <returns>What <see cref="DriverNode.Options{T}"/> later returns; null if it has no settings.</returns>
    public virtual object? Read(ISettingsSection section, IEnumerable<string> types) => null;

    public abstract IHypervisor Create(DriverNode node, DriverTools host);

    public virtual string? Program(DriverNode node) => null;

    /// <summary>For <c>akkaha node check</c>: why no guest can start here; null if nothing is wrong.</summary>
    public virtual Task<string?> ProblemAsync(DriverNode node, IToolRunner tools) => Task.FromResult<string?>(null);

    /// <summary>The hook that checks manual starts on this node; null if there is none.</summary>
    public virtual IGuardHook? StartGuard(DriverNode node, TimeProvider time) => null;

    /// <summary>Tells the watchdog feeder where to find guests that left no trace in the run directory.</summary>
    public virtual FeederSettings AddToFeeder(FeederSettings feeder, DriverNode node) => feeder;

    /// <summary>The definition of a guest that the API adds; null unless its UUID identifies this driver.</summary>
    /// <exception cref="FormatException">The request does not suit the driver.</exception>
    public virtual DriverDefinition? Recognize(string id, Guid? uuid, string? takenOverFrom, bool isReplicated) => null;
}

/// <summary>What decides whether a driver's guests use KVM.</summary>
internal enum Acceleration
{
    Unknown,

    /// <summary><c>akkaha.hypervisor.qemu.accelerator</c>.</summary>
    NodeSetting,

    /// <summary>Each guest's configuration on the platform.</summary>
    GuestSetting,
}

/// <summary>The part of a node's settings that its drivers see. <c>Default</c> is its default driver.</summary>
internal sealed record DriverNode(
    NodeName Name, string DataDirectory, string RunDirectory, DriverType Default, IEnumerable<object> AllOptions,
    string? MigrationNetwork, string? MigrationTlsDirectory,
    bool HasLockingDriver = false)
{
    /// <summary>Whether migrations are encrypted without certificates of the administrator's.</summary>
    public bool EncryptsMigrations { get; init; }

    public GuardFiles GuardFiles => new(Path.GetFullPath(DataDirectory), Path.GetFullPath(RunDirectory));

    public T Options<T>() => AllOptions.OfType<T>().First();
}

/// <summary>What the program provides to drivers.</summary>
/// <param name="Tools">Runs external programs.</param>
/// <param name="Time">The clock.</param>
/// <param name="Storages">The cluster's storages. They change with a reload, so a driver must not copy them.</param>
/// <param name="BootDirectory">Finds the directory for this boot's files.</param>
/// <param name="EmbeddedGuest">The command that runs a guest of the embedded driver, if there is one.</param>
/// <param name="Services">The services of an embedding program.</param>
internal sealed record DriverTools(
    IToolRunner Tools, TimeProvider Time, IReadOnlyList<StorageDefinition> Storages, Func<string> BootDirectory,
    IReadOnlyList<string>? EmbeddedGuest, IServiceProvider? Services)
{
    /// <summary>Whether a member of the cluster runs a version below a level; null outside a daemon.</summary>
    public Func<FeatureLevel, bool>? HasMemberBelow { get; init; }
}
