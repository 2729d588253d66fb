using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Drivers;

/// <summary>A value of <c>akkaha.hypervisor.type</c>: creates that driver.</summary>
internal abstract class DriverType(string name)
{
    public string Name => name;

    public abstract IHypervisor Create(NodeSettings settings, DriverTools host);
}

/// <summary>What the program offers its drivers.</summary>
/// <param name="Tools">Runs external programs.</param>
/// <param name="Time">The clock.</param>
/// <param name="EmbeddedGuest">The command that runs a guest of the embedded driver; null if there is none.</param>
internal sealed record DriverTools(IToolRunner Tools, TimeProvider Time, IReadOnlyList<string>? EmbeddedGuest);
