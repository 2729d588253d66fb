using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.Commands;

/// <summary>
/// The shell scripts that the starts of a guest have left running. A loop that starts the guest again after a crash may outlive a stop that found no guest. Other guests may
/// run in a server that a start has brought up, such as that of tmux: so only the shells are killed, and none that descends from a server.
/// </summary>
internal static class Launchers
{
    // A script may tidy up after its guest.
    private static readonly TimeSpan LastSteps = TimeSpan.FromMilliseconds(500);

    /// <summary>Kills those that do not end by themselves; false if one cannot be ended.</summary>
    public static async Task<bool> EndAsync(GuestRecord record, string runDirectory, TimeSpan patience, TimeProvider time)
    {
        if (Find(record, runDirectory) is not { Count: > 0 } tidying)
            return true;
        await Task.WhenAll(tidying.Select(script => script.Exited)).IsCompletedWithinAsync(LastSteps, time).ConfigureAwait(false);
        var began = time.GetTimestamp();
        // One may fork while the table is read.
        while (Find(record, runDirectory) is { Count: > 0 } scripts)
        {
            if (time.GetElapsedTime(began) > patience || !(await Task.WhenAll(scripts.Select(script => script.KillAndWaitAsync(patience, time))).ConfigureAwait(false)).All(isGone => isGone))
                return false;
        }

        return true;
    }

    private static List<WatchedProcess> Find(GuestRecord record, string runDirectory)
    {
        var marked = InheritedStart.Left(record, runDirectory, ofAnyStart: true);
        if (marked.Count == 0)
            return [];
        var all = ProcessStat.ReadAll();
        var left = marked.SelectMany(root => ProcessTree.Of(root.Id, all)).DistinctBy(process => process.Id).ToDictionary(process => process.Id);
        bool IsServed(ProcessStat process) => left.TryGetValue(process.ParentId, out var parent) && (ProcessSockets.Listens(parent.Id) || IsServed(parent));
        return [.. left.Values.Where(process => IsShell(process) && !IsServed(process)).Select(process => WatchedProcess.Open(process.Id)).OfType<WatchedProcess>()];
    }

    private static bool IsShell(ProcessStat process) => ProcessStat.ProgramOf(process.Id) is "sh" or "dash" or "bash" or "zsh" or "ksh" or "busybox";
}
