using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Records;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Host;

/// <summary>
/// Records which drivers and run directory track this boot's guests. A daemon configured with other ones would not find
/// the guests, and they would be started a second time elsewhere.
/// </summary>
internal sealed class GuestSettingsRecord(string dataDirectory)
{
    private const string FileName = "guests";

    /// <summary>Records the settings, unless guests are still running under other ones.</summary>
    /// <param name="boot">This boot. The guests of earlier boots are dead.</param>
    /// <param name="hypervisor">The driver types, joined by '+', the default one first.</param>
    /// <param name="runDirectory">The run directory.</param>
    /// <param name="node">
    /// The node's name, for finding its guests' processes if the data directory is new; null to rely on the record
    /// alone.
    /// </param>
    /// <exception cref="InvalidOperationException">Guests are running under other settings.</exception>
    public void Record(BootId boot, string hypervisor, string runDirectory, NodeName? node = null)
    {
        if (Problem(boot, hypervisor, runDirectory, node) is { } problem)
            throw new InvalidOperationException(problem);
        string[] now = [boot.Value, hypervisor, runDirectory, node?.Value ?? ""];
        WriteRecord(dataDirectory, now);
        // The data directory may be lost, or replaced by a new one. A full run directory must not prevent the daemon
        // from starting.
        BestEffort.Try(() => WriteRecord(runDirectory, now));
    }

    /// <summary>Why a daemon with this configuration may not start now; null if it may.</summary>
    public string? Problem(BootId boot, string hypervisor, string runDirectory, NodeName? node = null) =>
        RecordedSettings(boot, runDirectory) is (var type, var recordedDirectory)
        && (recordedDirectory != runDirectory || !IncludesDrivers(hypervisor, type))
        && MayAnyBeAlive(boot, type, recordedDirectory, hypervisor, node)
            ? $"Guests are still running with akkaha.hypervisor.type = {type} and run-directory = {recordedDirectory}, "
                + $"but {hypervisor} and {runDirectory} are now configured. This daemon would not find them, and they "
                + "would run twice. Restore both settings, and move or stop the guests before changing them."
        : node is { } own
            && (HostInventory.OtherRunDirectory(runDirectory, own) ?? OtherDirectoryOfCommands(boot, runDirectory, own))
                is { } other
            ? $"Guests are still running with akkaha.hypervisor.run-directory = {other}, "
                + $"but {runDirectory} is now configured. This daemon would not find them, and they would run twice. "
                + "Restore the setting, and move or stop the guests before changing it."
        : null;

    /// <summary>Why an arbiter may not start now; null if it may. It would neither report nor stop guests.</summary>
    public string? ArbiterProblem(BootId boot, string runDirectory, NodeName node) =>
        RecordedSettings(boot, runDirectory) is (var type, var recordedDirectory) && MayAnyBeAlive(boot, type, recordedDirectory, hypervisor: "", node)
            ? $"Guests are still running here, but {node} now has role = arbiter. They would not be monitored, "
                + $"and would run twice. Restore the role, and run 'akkaha maintenance {node} --enable --wait' "
                + "before changing it."
            : null;

    // Appending a driver hides no guest.
    private static bool IncludesDrivers(string types, string earlier) =>
        $"{types}+".StartsWith($"{earlier}+", StringComparison.Ordinal);

    private (string Hypervisor, string RunDirectory)? RecordedSettings(BootId boot, string runDirectory) =>
        (ReadRecord(dataDirectory) is [var recorded, ..] kept && recorded == boot.Value ? kept : ReadRecord(runDirectory))
            is [var earlier, var type, var recordedDirectory, ..] && earlier == boot.Value
            ? (type, recordedDirectory)
            : null;

    // If both directories are new, only the processes left by start commands reveal the old ones.
    private static string? OtherDirectoryOfCommands(BootId boot, string runDirectory, NodeName node) =>
        StartMark.RunDirectories().FirstOrDefault(other =>
            other != runDirectory
            && ReadRecord(other) is [var earlier, _, _, var recorded] && (earlier, recorded) == (boot.Value, node.Value)
            && GuestRecords.HasAny(other));

    private static string[] ReadRecord(string directory) =>
        Path.Combine(directory, FileName) is var path && File.Exists(path) ? CheckedFile.ReadLines(path) ?? [] : [];

    private static void WriteRecord(string directory, string[] settings)
    {
        if (ReadRecord(directory).SequenceEqual(settings))
            return;
        if (OperatingSystem.IsLinux())
            Directory.CreateDirectory(directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        CheckedFile.OverwriteLines(Path.Combine(directory, FileName), settings);
    }

    // The run directory may have been emptied. Guests run by commands are also recorded in the boot directory, and
    // libvirt's guests are found by their processes.
    private bool MayAnyBeAlive(BootId boot, string type, string recordedDirectory, string hypervisor, NodeName? node) =>
        LiveGuests.AnyIn(recordedDirectory, node is null ? [] : type.Split('+'))
        || (type != hypervisor && GuestRecords.HasAny(BootDirectory.Of(dataDirectory, boot)))
        || IsAnyAdoptedAlive(recordedDirectory);

    private static bool IsAnyAdoptedAlive(string runDirectory)
    {
        var copies = new KnownCopies(new TraitFile(runDirectory));
        copies.Reload();
        return copies.MayAnyBeAlive();
    }
}
