using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>A guest that a hold freezes. Creating it changes nothing.</summary>
internal abstract class ChosenGuest(ResourceId id, HoldCheck check)
{
    public ResourceId Id => id;

    public HoldCheck Check => check;

    public bool IsMigrating { get; init; }

    /// <summary>Whether it continues after the hold. Any other guest is frozen only until it is killed.</summary>
    public bool IsHeld => !IsMigrating && check.Obstacle is null;

    /// <summary>Null for a guest that is only frozen.</summary>
    public GuestPause? Pause { get; init; }

    /// <summary>Its connections in the host's network namespace, once it is frozen.</summary>
    public IReadOnlyList<TcpSocket> Connections { get; protected set; } = [];

    /// <summary>Whether the kernel may keep writes of it after its exit, which no file's flush would reveal.</summary>
    public virtual bool MayLeaveWrites => false;

    public bool IsAlive => Processes.Any(IsLiving);

    /// <summary>The living processes that stand for it, once it is frozen.</summary>
    public IEnumerable<int> Secured => IsSecured ? Processes.Where(IsLiving).Select(process => process.Id) : [];

    /// <summary>False once it is exiting, and runs no code of its own any more.</summary>
    public abstract bool CanRun { get; }

    protected abstract IEnumerable<KnownProcess> Processes { get; }

    // A guest that was exiting when it was frozen may have unknown connections, and must be gone.
    private bool IsSecured { get; set; }

    /// <exception cref="IOException">The kernel refuses.</exception>
    public void Freeze()
    {
        try
        {
            Secure();
            IsSecured = CanRun;
        }
        catch (IOException) when (!CanRun)
        {
            // One guest's death must not cost the others their hold.
        }
    }

    /// <exception cref="IOException">It can act.</exception>
    public abstract void Verify();

    /// <exception cref="IOException">It must be called again.</exception>
    public abstract void Release();

    protected abstract void Secure();

    protected static bool IsLiving(KnownProcess process) => StatOf(process) is { IsDead: false };

    protected static ProcessStat? StatOf(KnownProcess process) =>
        ProcessStat.Read(process.Id) is { } stat && stat.StartTicks == process.StartTicks ? stat : null;
}
