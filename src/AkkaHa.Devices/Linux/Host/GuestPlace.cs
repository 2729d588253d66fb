using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Hypervisors.Commands;
using AkkaHa.Devices.Hypervisors.Qmp;
using AkkaHa.Devices.Watchdog;

namespace AkkaHa.Devices.Host;

/// <summary>
/// Records which drivers and run directory track this boot's guests. A daemon configured with other ones would not find
/// the guests, and they would be started a second time elsewhere.
/// </summary>
internal sealed class GuestPlace(string dataDirectory)
{
    private const string Note = "guests";

    /// <summary>Records the settings, unless guests are still running under other ones.</summary>
    /// <param name="boot">This boot. The guests of earlier boots are dead.</param>
    /// <param name="hypervisor">The driver types, joined by '+', the default one first.</param>
    /// <param name="runDirectory">The run directory.</param>
    /// <param name="node">
    /// The node's name, for finding its guests' processes if the data directory is new; null to rely on the record
    /// alone.
    /// </param>
    /// <exception cref="InvalidOperationException">Guests are running under other settings.</exception>
    public void Enter(BootId boot, string hypervisor, string runDirectory, NodeName? node = null)
    {
        if (Problem(boot, hypervisor, runDirectory, node) is { } problem)
            throw new InvalidOperationException(problem);
        string[] now = [boot.Value, hypervisor, runDirectory, node?.Value ?? ""];
        Keep(dataDirectory, now);
        try
        {
            // The data directory may be lost, or replaced by a new one.
            Keep(runDirectory, now);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A full run directory must not prevent the daemon from starting.
        }
    }

    /// <summary>Why a daemon with this configuration may not start now; null if it may.</summary>
    public string? Problem(BootId boot, string hypervisor, string runDirectory, NodeName? node = null) =>
        NotedIn(boot, runDirectory) is (var type, var folder)
        && (folder != runDirectory || !Keeps(hypervisor, type))
        && MayAnyLive(boot, type, folder, hypervisor, node)
            ? $"Guests are still running with akkaha.hypervisor.type = {type} and run-directory = {folder}, "
                + $"but {hypervisor} and {runDirectory} are now configured. This daemon would not find them, and they "
                + "would run twice. Restore both settings, and move or stop the guests before changing them."
        : node is { } own
            && (GuestProcess.OtherDirectory(runDirectory, own) ?? OtherDirectoryOfCommands(boot, runDirectory, own))
                is { } other
            ? $"Guests are still running with akkaha.hypervisor.run-directory = {other}, "
                + $"but {runDirectory} is now configured. This daemon would not find them, and they would run twice. "
                + "Restore the setting, and move or stop the guests before changing it."
        : null;

    /// <summary>Why an arbiter may not start now; null if it may. It would neither report nor stop guests.</summary>
    public string? ArbiterProblem(BootId boot, string runDirectory, NodeName node) =>
        NotedIn(boot, runDirectory) is (var type, var folder) && MayAnyLive(boot, type, folder, hypervisor: "", node)
            ? $"Guests are still running here, but {node} now has role = arbiter. They would not be monitored, "
                + $"and would run twice. Restore the role, and run 'akkaha maintenance {node} --enable --wait' "
                + "before changing it."
            : null;

    // Appending a driver hides no guest.
    private static bool Keeps(string types, string earlier) =>
        $"{types}+".StartsWith($"{earlier}+", StringComparison.Ordinal);

    private (string Hypervisor, string RunDirectory)? NotedIn(BootId boot, string runDirectory) =>
        (Noted(dataDirectory) is [var noted, ..] kept && noted == boot.Value ? kept : Noted(runDirectory))
            is [var earlier, var type, var folder, ..] && earlier == boot.Value
            ? (type, folder)
            : null;

    // If both directories are new, only the processes left by start commands reveal the old ones.
    private static string? OtherDirectoryOfCommands(BootId boot, string runDirectory, NodeName node) =>
        InheritedStart.RunDirectories().FirstOrDefault(other =>
            other != runDirectory
            && Noted(other) is [var earlier, _, _, var noted] && (earlier, noted) == (boot.Value, node.Value)
            && LivingGuests.AnyRecorded(other));

    private static string[] Noted(string directory) =>
        Path.Combine(directory, Note) is var note && File.Exists(note) ? File.ReadAllLines(note) : [];

    private static void Keep(string directory, string[] place)
    {
        if (Noted(directory).SequenceEqual(place))
            return;
        if (OperatingSystem.IsLinux())
            Directory.CreateDirectory(directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        File.WriteAllLines(Path.Combine(directory, Note), place);
    }

    // The run directory may have been emptied. Guests run by commands are also recorded in the boot directory, and
    // libvirt's guests are found by their processes.
    private bool MayAnyLive(BootId boot, string type, string folder, string hypervisor, NodeName? node) =>
        LivingGuests.AnyIn(folder, type.Split('+').Contains("libvirt") ? node : null)
        || (type != hypervisor && LivingGuests.AnyRecorded(BootFolder.Of(dataDirectory, boot)))
        || AnyAdoptedLives(folder);

    private static bool AnyAdoptedLives(string runDirectory)
    {
        var copies = new KnownCopies(new TraitFile(runDirectory));
        copies.Learn();
        return copies.AnyLives();
    }
}
