using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Fencing.SelfFence;

/// <summary>
/// Enforces this boot's lease. At expiry the VM host's gate closes, every guest is killed, and the watchdog is no
/// longer fed. Like the VM host, the guard belongs to the process, so it works while the actor system is dead or
/// restarting.
/// </summary>
/// <remarks>
/// <see cref="FreezeKeeper"/> can postpone the expiry, or leave the guests to a hold. The other nodes rely on this
/// guard and the watchdog when they prove the boot dead by elapsed time (<c>BoundProof</c>).
/// </remarks>
internal interface ILeaseGuard
{
    /// <summary>The boot that holds the lease.</summary>
    Boot Boot { get; }

    /// <summary>The self-fence terms that this node reports for its admission.</summary>
    LeaseTerms Terms { get; }

    /// <summary>The expiry of the lease, on CLOCK_BOOTTIME. The guests must be dead by then.</summary>
    TimeSpan Until { get; }

    /// <summary>
    /// Applies a granted lease: the watchdog may be fed and guests may start until it expires. A lease from another
    /// cluster does not keep alive guests that the previous cluster may start elsewhere.
    /// </summary>
    /// <param name="until">Its expiry on CLOCK_BOOTTIME.</param>
    /// <param name="grantedBy">The voters.</param>
    /// <returns>Null if the gate is now open; otherwise the reason, as a sentence.</returns>
    Task<string?> HoldAsync(TimeSpan until, Configuration grantedBy);

    /// <summary>Decides whether guests outlive the lease; null if they never do.</summary>
    FreezeKeeper? Freeze => null;

    /// <summary>Keeps the watchdog fed beyond the lease. The gate stays closed.</summary>
    /// <param name="until">The end of the extension on CLOCK_BOOTTIME.</param>
    Task ExtendAsync(TimeSpan until) => Task.CompletedTask;

    /// <summary>
    /// The log index of the disarm command under which guests run without a lease; null if the lease applies.
    /// </summary>
    long? LeaseFreeSince { get; }

    /// <summary>The highest log index at which this process learned that the cluster is armed; initially -1.</summary>
    long ArmedAt { get; }

    /// <summary>
    /// Lets guests run without a lease from the voters, once the log allows it for this boot of a disarmed cluster. The
    /// guard then renews the lease itself, also across daemon restarts. This does not authorize any start.
    /// </summary>
    /// <param name="disarming">
    /// The log index of the disarm command. It is ignored if this process knows that the cluster was armed later.
    /// </param>
    /// <returns>Null if guests now run without a lease; otherwise the reason, as a sentence.</returns>
    Task<string?> GoLeaseFreeAsync(long disarming);

    /// <summary>
    /// Records that the cluster is armed again. The last self-granted lease runs out, and earlier disarm commands are
    /// ignored.
    /// </summary>
    /// <param name="index">The log index at which the cluster is known to be armed.</param>
    /// <returns>Null if the lease now applies; otherwise the reason, as a sentence.</returns>
    Task<string?> ArmAsync(long index);

    /// <summary>
    /// Shortens a lease that exceeds the current terms, such as a restart lease. Call it before reporting these terms:
    /// once they are admitted, the voters assume that neither this daemon nor a later one holds a longer lease.
    /// </summary>
    /// <returns>Null if the lease is now within the terms; otherwise the reason, as a sentence.</returns>
    Task<string?> TakeOverAsync();

    /// <summary>
    /// Prepares for a daemon restart with running guests, by changing the terms to a lease that is long enough for it.
    /// That lease is held only after the voters know the new terms.
    /// </summary>
    /// <param name="ttl">The length of the restart lease.</param>
    /// <returns>Null if the terms have changed; otherwise the reason, as a sentence.</returns>
    Task<string?> PrepareRestartAsync(TimeSpan ttl);

    /// <summary>
    /// Releases the lease if no guest runs here, and closes the gate for the rest of this process. A clean leave is
    /// reported only after this.
    /// </summary>
    /// <returns>Whether nothing runs, and nothing can be started any more.</returns>
    Task<bool> RetireAsync();

    /// <summary>
    /// Returns, once each, the names of guests killed before this daemon's first lease. They may have been moved here
    /// manually, and nothing else reports that they were killed.
    /// </summary>
    IReadOnlyList<string> TakeKilledBeforeFirstLease() => [];

    /// <summary>Disarms the watchdog. Call it only after the node's departure is committed.</summary>
    Task DisarmAsync();
}
