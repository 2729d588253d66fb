using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Starts;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Inventory;

/// <summary>
/// Starts that have reached the guard and may have no process yet. Each counts as a live guest, because a stalled
/// hypervisor can finish it at any time. The record is a file, so that it outlives the daemon. It is void once the
/// process that carries out the start has exited.
/// </summary>
/// <param name="runDirectory">The node's run directory.</param>
internal sealed class PendingStarts(string runDirectory)
{
    internal const string Suffix = ".start";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(30);

    internal string DirectoryPath { get; } = Path.Combine(runDirectory, "guard");

    /// <summary>The pending starts, as copies that have not run yet.</summary>
    public IReadOnlyList<RunningGuest> List() => Directory.Exists(DirectoryPath)
        ? [.. Directory.GetFiles(DirectoryPath, "*" + Suffix).Select(Read).OfType<RunningGuest>()]
        : [];

    internal void Add(string name, GuardEntry guest, int starter)
    {
        var process = ProcessStat.Read(starter) ?? throw new IOException($"The process that starts {name} has ended.");
        Directory.CreateDirectory(DirectoryPath);
        var record = FormattableString.Invariant($"{guest.Id} {guest.Uuid} {starter} {process.StartTicks}");
        AtomicFile.Write(FileOf(name), record);
    }

    internal void Remove(string name) => File.Delete(FileOf(name));

    /// <summary>Waits until no start of the guest is pending; false if one still is after the timeout.</summary>
    internal async Task<bool> WaitAsync(ResourceId id, TimeProvider time, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        while (List().Any(start => start.Id == id))
        {
            if (time.GetElapsedTime(began) >= EndTimeout)
                return false;
            await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(false);
        }

        return true;
    }

    private string FileOf(string name) => Path.Combine(DirectoryPath, name + Suffix);

    private static RunningGuest? Read(string file)
    {
        try
        {
            if (File.ReadAllText(file).Split(' ') is not [var id, var uuid, var pid, var ticks])
                return null;
            var isAlive = ProcessStat.Read(int.Parse(pid, CultureInfo.InvariantCulture)) is { IsDead: false } starter
                && starter.StartTicks == long.Parse(ticks, CultureInfo.InvariantCulture);
            var name = VmDefinition.NameOf(ResourceId.Parse(id));
            return isAlive ? new RunningGuest(name, Guid.Parse(uuid), 0, RunState.Incoming) : null;
        }
        catch (Exception e) when (e is FileNotFoundException or FormatException or OverflowException)
        {
            return null;
        }
    }
}
