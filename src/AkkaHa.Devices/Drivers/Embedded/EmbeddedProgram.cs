using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Qmp;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Embedded;

/// <summary>Turns a definition into the command line of an embedded guest.</summary>
internal sealed class EmbeddedProgram(EmbeddedSettings settings) : IGuestProgram
{
    /// <summary>A guest's error message when another process holds its disk.</summary>
    internal const string LockRefused = "Failed to get \"write\" lock";

    public string Kind => "embedded";

    public string? Refusal(VmDefinition definition) => definition.Disks switch
    {
        [{ Format: DiskFormat.Raw }] => null,
        [_] => "the embedded hypervisor supports only raw disks.",
        _ => "the embedded hypervisor supports only one disk per guest.",
    };

    public ChildOptions Command(VmDefinition definition, GuestFiles files) => new(
        settings.Command[0],
        [
            .. settings.Command.Skip(1),
            "-name", definition.GuestName,
            "-uuid", definition.Uuid.ToString(),
            "-pidfile", files.PidFile,
            "-qmp", files.Socket,
            "-serial", files.Serial,
            "-disk", definition.Disks[0].Path,
            "-node", settings.Node.Value,
        ])
    {
        Environment = new Dictionary<string, string?>
        {
            // Many small guests share one host: no compiler threads, and no heap per core.
            ["DOTNET_TieredPGO"] = "0",
            ["DOTNET_TC_CallCounting"] = "0",
            ["DOTNET_EnableDiagnostics"] = "0",
            ["DOTNET_gcServer"] = "0",
            ["DOTNET_GCHeapCount"] = "1",
            ["DOTNET_GCHeapHardLimit"] = "0x4000000",
        },
    };

    public StartVerdict Judge(string lastWords) => StartErrors.Classify(lastWords);

    public Task<HypervisorCapabilities> CapabilitiesAsync(CancellationToken cancellationToken) =>
        Task.FromResult(
            new HypervisorCapabilities(false, true, "embedded (a process that writes the canary's layout; for labs)"));
}
