using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.Libvirt.Domains;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <summary>A guest of this node's libvirt.</summary>
internal sealed class LibvirtGuest(string name, string domain, Guid uuid, WatchedProcess process, LibvirtFiles files)
    : ProcessGuest(name, uuid, process)
{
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
