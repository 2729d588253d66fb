using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors.Commands;

/// <content>Starts that a command has left to libvirt, which may carry them out at any time.</content>
internal sealed partial class CommandHypervisor
{
    private const string RestartLibvirt =
        "Restart libvirt there (libvirtd or virtqemud); running guests are not affected.";

    /// <summary>Whether libvirt may still be at work on the start of a guest.</summary>
    private bool AwaitsLibvirt(GuestRecord record) =>
        !record.HasStarted && (LibvirtStarts.Open(record, _settings.RunDirectory).Count > 0 || IsUnanswered(record));

    /// <summary>A start without an answer is over once its domain was seen, since a stop finds it from then on, or once libvirt was restarted.</summary>
    private bool IsUnanswered(GuestRecord record)
    {
        var turn = Turn(record.Definition.Id);
        var isOpen = !record.HasStarted && turn.CameUp != record.Token && CallLogOf(record)?.MayLackAnswer() == true;
        // Not the time in the log: a wall clock that steps forward would make libvirt look restarted.
        var since = turn.UnansweredSince = isOpen ? turn.UnansweredSince ?? _time.GetTimestamp() : null;
        if (since is not { } noticed)
            return false;
        // Before the ages are read: the time between must not make a daemon look younger than the call.
        var sinceCall = _time.GetElapsedTime(noticed);
        return !LibvirtStarts.IsRestarted(LibvirtStarts.DaemonAges(), sinceCall);
    }

    private LibvirtCallLog? CallLogOf(GuestRecord record) => LibvirtCallLog.Of(StartOf(record), record, _settings.RunDirectory);

    private static StopOutcome LibvirtGoesOn(GuestRecord record) =>
        new(
            StopVerdict.Failed,
            $"{record.Definition.Id} is treated as running: libvirt has not answered the start request and may still "
            + $"execute it, even if virsh is killed. {RestartLibvirt}");
}
