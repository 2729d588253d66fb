using AkkaHa.Devices.Drivers.Inventory;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Commands;

/// <summary>
/// The shell scripts that a guest's starts have left running. A loop that restarts the guest after a crash may outlive
/// a stop that found no guest. Other guests may run in a server that a start launched, such as tmux, so only shells are
/// killed, and none that descends from a server.
/// </summary>
internal static class Launchers
{
    // A script may clean up after its guest.
    private static readonly TimeSpan GracePeriod = TimeSpan.FromMilliseconds(500);

    /// <summary>Kills those that do not exit by themselves; false if one cannot be killed.</summary>
    public static async Task<bool> KillAsync(GuestRecord record, string runDirectory, TimeSpan timeout, TimeProvider time)
    {
        if (Find(record, runDirectory) is not { Count: > 0 } exiting)
            return true;
        await Task.WhenAll(exiting.Select(script => script.Exited))
            .IsCompletedWithinAsync(GracePeriod, time).ConfigureAwait(false);
        var began = time.GetTimestamp();
        // A script may fork during the scan.
        while (Find(record, runDirectory) is { Count: > 0 } scripts)
        {
            if (time.GetElapsedTime(began) > timeout)
                return false;
            var kills = scripts.Select(script => script.KillAndWaitAsync(timeout, time));
            if (!(await Task.WhenAll(kills).ConfigureAwait(false)).All(isGone => isGone))
                return false;
        }

        return true;
    }

    private static List<WatchedProcess> Find(GuestRecord record, string runDirectory)
    {
        var left = new ProcessForest(InheritedStart.MarkedProcesses(record, runDirectory, ofAnyStart: true));
        var shells = left.Members.Where(process => process.IsShell && !left.ServerAndBranchOf(process.Stat).Any());
        return [.. shells.Select(process => WatchedProcess.Open(process.Id)).OfType<WatchedProcess>()];
    }
}
