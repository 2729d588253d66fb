using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Drivers;

/// <summary>A value of <c>akkaha.hypervisor.type</c>: reads the settings of that driver, and creates it.</summary>
internal abstract class DriverType(string name)
{
    public string Name => name;

    /// <summary>Adds its keys below <c>akkaha.hypervisor</c>. Unused drivers are asked too, so typos are found.</summary>
    public virtual HypervisorSettings Read(Section section, HypervisorSettings settings) => settings;

    public abstract IHypervisor Create(NodeSettings settings, DriverTools host);
}

/// <summary>
/// What the program provides to drivers. <c>EmbeddedGuest</c> is the command that runs a guest of the embedded driver,
/// if there is one.
/// </summary>
internal sealed record DriverTools(IToolRunner Tools, TimeProvider Time, IReadOnlyList<string>? EmbeddedGuest)
{
    /// <summary>The cluster's storages. They change with a reload, so a driver must not copy them.</summary>
    public IReadOnlyList<StorageDefinition> Storages { get; init; } = [];
}
