using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.Libvirt.Domains;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <summary>A guest of this node's libvirt.</summary>
internal sealed class LibvirtGuest(string name, string domain, Guid uuid, WatchedProcess process, LibvirtFiles files)
    : ProcessGuest(name, uuid, process)
{
    private readonly TaskCompletionSource<ExitCause> _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private string? _shutdown;

    /// <summary>What libvirt calls it.</summary>
    public string Domain => domain;

    /// <summary>A generated domain has its token in the environment, a managed one in its live metadata.</summary>
    public override Token? Token => (field ??= TokenInStatusFile()) ?? base.Token;

    /// <summary>Whether it is known to be no leftover of a start: it has run, or is about to be let run.</summary>
    public bool IsClaimed { get; set; }

    /// <summary>Whether this daemon knows that it has run here: a migration that pauses it is one away from here.</summary>
    public bool WasSeenRunning { get; set; }

    /// <summary>Whether it was reported while libvirt could not tell if it had begun.</summary>
    public bool WasInDoubt { get; set; }

    /// <summary>Whether it was killed because it had never begun.</summary>
    public bool IsLeftOver { get; set; }

    /// <summary>Ends with the migration that this daemon has begun, and tells whether the guest has left by it.</summary>
    public Task<bool> Departure { get; set; } = Task.FromResult(false);

    /// <summary>Ends when everybody who watches was told of its end.</summary>
    public TaskCompletionSource<GuestExitReason> EndTold { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when libvirt's events have told why its process ended.</summary>
    public Task<ExitCause> Stopped => _stopped.Task;

    /// <summary>Takes an event of its domain.</summary>
    public void Note(LifecycleEvent happened)
    {
        if (happened.Kind == "Shutdown")
            _shutdown = happened.Detail;
        // While the process lives, the event is a late one of the domain's previous run.
        if (happened.Kind != "Stopped" || (!Process.HasExited && ProcessStat.Read(Process.Id) is { IsDead: false }))
            return;
        _stopped.TrySetResult(happened.Detail switch
        {
            "Migrated" => ExitCause.Migration,
            // libvirt also calls a SIGTERM from somebody else a shutdown.
            "Shutdown" when _shutdown != "Finished after host request" => ExitCause.Shutdown,
            _ => ExitCause.Failure,
        });
    }

    private Token? TokenInStatusFile()
    {
        try
        {
            return DomainMarker.TokenIn(File.ReadAllText(files.Local(files.Status(domain))));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
