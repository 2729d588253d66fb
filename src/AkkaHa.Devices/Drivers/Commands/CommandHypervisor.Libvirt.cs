using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Records;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Commands;

/// <content>Starts that a command has passed to libvirt, which may execute them at any later time.</content>
internal sealed partial class CommandHypervisor
{
    private const string RestartLibvirt =
        "Restart libvirt there (libvirtd or virtqemud); running guests are not affected.";

    // The resolution of a process's age.
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1.0 / ProcessStat.TicksPerSecond);

    // If no daemon is visible, the one that got the call may still run unseen.
    internal static bool IsLibvirtRestarted(List<TimeSpan> daemonAges, TimeSpan sinceCall) =>
        daemonAges.Count > 0 && daemonAges.TrueForAll(age => age + Tick < sinceCall);

    private bool AwaitsLibvirt(GuestRecord record) =>
        !record.HasStarted && (ProcessesOf(record).UnansweredCalls().Count > 0 || IsUnanswered(record));

    /// <summary>
    /// Whether a start request is still open. It is over once its domain was seen, since a stop finds the domain from
    /// then on, or once libvirt was restarted.
    /// </summary>
    private bool IsUnanswered(GuestRecord record)
    {
        var slot = SlotOf(record.Definition.Id);
        var isOpen = !record.HasStarted && slot.CameUp != record.Token && CallLogOf(record)?.MayLackAnswer() == true;
        // Not the log's timestamp: a wall clock that steps forward would make libvirt look restarted.
        var since = slot.UnansweredSince = isOpen ? slot.UnansweredSince ?? _time.GetTimestamp() : null;
        if (since is not { } noticed)
            return false;
        // Measured before the ages are read, so that the delay cannot make a daemon look younger than the call.
        var sinceCall = _time.GetElapsedTime(noticed);
        return !IsLibvirtRestarted(Platforms.LibvirtDaemonAges(), sinceCall);
    }

    private LibvirtCallLog? CallLogOf(GuestRecord record) =>
        LibvirtCallLog.Of(StartOf(record), record, _settings.RunDirectory);

    private static StopOutcome LibvirtStillStarting(GuestRecord record) =>
        new(
            StopVerdict.Failed,
            $"{record.Definition.Id} is treated as running: libvirt has not answered the start request and may still "
            + $"execute it, even if virsh is killed. {RestartLibvirt}");
}
