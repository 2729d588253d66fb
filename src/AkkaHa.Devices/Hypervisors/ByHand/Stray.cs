using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.Libvirt;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.ByHand;

/// <summary>One of the <see cref="StrayGuests"/>. Nobody can ask it what it does: only its open files tell, and libvirt's files if libvirt has started it.</summary>
internal sealed class Stray(GuestTraits copied, WatchedProcess process, DomainLog? log) : IDisposable
{
    // Of a crash libvirt writes only afterwards.
    private static readonly TimeSpan LogPatience = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan LogPause = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan LibvirtSpawn = TimeSpan.FromSeconds(3);

    private bool _hasHadDisks;
    private bool _isLeaving;
    private bool _isEnded;

    public GuestTraits Copied => copied;

    public ResourceId Id => copied.Id;

    public WatchedProcess Process => process;

    /// <summary>Whether the driver has come to know the process, and so tells of its end.</summary>
    public bool IsDrivers { get; set; }

    /// <summary>Whether it is the process of a guest that a command runs. The command tells that it lives and ends, but not that it is migrated.</summary>
    public bool IsOfCommand { get; set; }

    /// <summary>Ends when everybody who watches was told of its end.</summary>
    public TaskCompletionSource EndTold { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Looks at it. One that has sent its guest away must not count as a second copy, or the one that has arrived would be ended.</summary>
    public RunningGuest Look()
    {
        var stat = ProcessStat.Read(process.Id);
        var isStill = false;
        if (stat?.Arguments() is { } arguments)
        {
            var awaits = TraitBook.After(arguments, "-incoming") is not null;
            var isMigrated = LibvirtProcess.DomainOf(arguments) is { } domain && DomainStatus.IsPausedByMigration(process.Id, domain);
            // Libvirt writes its file only once the process is up.
            isStill = isMigrated || TraitBook.HasLetGo(process.Id, arguments, copied) || (awaits && log is not null && stat.Uptime() < LibvirtSpawn);
            // A process closes its files as it ends. That is not going on again.
            if (!isStill && TraitBook.Writes(process.Id, arguments)(copied))
                (_hasHadDisks, _isLeaving) = (true, false);
            _isLeaving |= (isStill && _hasHadDisks) || (isMigrated && !awaits);
        }

        return new RunningGuest(VmDefinition.NameOf(Id), copied.Uuid, process.Id, isStill ? RunState.Paused : RunState.Running)
        {
            Uptime = stat?.Uptime() ?? TimeSpan.Zero,
            Standstill = isStill && _isLeaving ? Standstill.Leaving : Standstill.None,
        };
    }

    /// <summary>This node is about to end it. It may have been migrated since the last look.</summary>
    public void NoteEnding()
    {
        Look();
        _isEnded = true;
    }

    /// <summary>Waits for its end, and tells why it has ended.</summary>
    public async Task<GuestExit> ExitAsync(TimeProvider time)
    {
        var how = await process.Exited.ConfigureAwait(false);
        var ended = time.GetTimestamp();
        while (!_isEnded && !IsDrivers && log?.IsSilent == true && time.GetElapsedTime(ended) < LogPatience)
            await Task.Delay(LogPause, time).ConfigureAwait(false);
        var (reason, why) = log?.TellsOfMigration() == true ? (GuestExitReason.MigratedAway, ": somebody has migrated it")
            : _isLeaving ? (GuestExitReason.MigratedAway, ": it stood still as the source of a migration")
            : _isEnded ? (GuestExitReason.Killed, ": this node ended it")
            : log?.IsSilent == true ? (GuestExitReason.MigratedAway, $": {DomainLog.Silence}")
            : (GuestExitReason.Crashed, "");
        return new GuestExit(VmDefinition.NameOf(Id), copied.Uuid, process.Id, reason, $"The process {process.Id}, a copy of {Id} that was started by hand, {how}{why}.");
    }

    /// <inheritdoc />
    public void Dispose() => log?.Dispose();
}
