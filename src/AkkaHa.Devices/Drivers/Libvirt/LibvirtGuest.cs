using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Drivers.Libvirt.Operations;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt;

internal sealed class LibvirtGuest(string name, string domain, Guid uuid, WatchedProcess process, LibvirtFiles files)
    : ProcessGuest(name, uuid, process)
{
    private readonly TaskCompletionSource<ExitCause> _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _wasSignaled;
    private bool _hasNoTokenInStatus;

    /// <summary>Its name in libvirt's files and output. It is no <see cref="DomainArgument"/>.</summary>
    public string Domain => domain;

    /// <summary>A generated domain has its token in the environment, a managed one in its live metadata.</summary>
    public override Token? Token =>
        IsStartedByTool ? null : (field ??= _hasNoTokenInStatus ? null : TokenInStatusFile()) ?? base.Token;

    /// <summary>Whether a tool has started it paused. A snapshot then brings the token of an earlier run.</summary>
    public bool IsStartedByTool { get; set; }

    /// <summary>Whether it has run or is about to be resumed, and so is no leftover of a failed start.</summary>
    public bool IsClaimed { get; set; }

    /// <summary>Whether this daemon has seen it run here. A migration that pauses it is then outgoing.</summary>
    public bool WasSeenRunning { get; set; }

    /// <summary>Whether it was reported while libvirt could not tell if it had ever run.</summary>
    public bool WasStateUnknown { get; set; }

    /// <summary>Whether it was killed because it had never run.</summary>
    public bool IsLeftOver { get; set; }

    /// <summary>The operation in its last report.</summary>
    public GuestOperation? Operation { get; set; }

    /// <summary>The saved or reverted guest that goes on in this process, if any.</summary>
    public HeldGuest? Predecessor { get; set; }

    /// <summary>Whether this node has reported it gone after its exit, so that no operation may hold it.</summary>
    public bool IsReleased { get; set; }

    /// <summary>The migration that this daemon started. The result is whether the guest migrated away.</summary>
    public Task<bool> OutgoingMigration { get; set; } = Task.FromResult(false);

    /// <summary>Completes when all watchers have been notified of its exit.</summary>
    public TaskCompletionSource<GuestExitReason> ExitReported { get; } =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when libvirt's events have reported why its process exited.</summary>
    public Task<ExitCause> Stopped => _stopped.Task;

    public void OnEvent(DomainChange change)
    {
        if (change is DomainChange.ShutDownByHost or DomainChange.ShutDownByGuest)
            _wasSignaled = change == DomainChange.ShutDownByHost;
        ExitCause? cause = change switch
        {
            DomainChange.StoppedByMigration => ExitCause.Migration,
            DomainChange.StoppedBySave => ExitCause.Save,
            DomainChange.StoppedByRevert => ExitCause.Revert,
            // libvirt also reports anyone else's SIGTERM as a shutdown.
            DomainChange.StoppedAfterShutdown => _wasSignaled ? ExitCause.Failure : ExitCause.Shutdown,
            DomainChange.StoppedByDestroyOrCrash or DomainChange.StoppedByFailure => ExitCause.Failure,
            _ => null,
        };
        // While the process is alive, the event is a late one from the domain's previous run.
        if (cause is not null && (Process.HasExited || ProcessStat.Read(Process.Id) is not { IsDead: false }))
            _stopped.TrySetResult(cause.Value);
    }

    private Token? TokenInStatusFile()
    {
        try
        {
            // Until the guest runs, the file may be incomplete or that of its previous run.
            var isFinal = WasSeenRunning;
            var token = DomainMarker.TokenIn(File.ReadAllText(files.Local(files.Status(domain))));
            _hasNoTokenInStatus = isFinal && token is null;
            return token;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
