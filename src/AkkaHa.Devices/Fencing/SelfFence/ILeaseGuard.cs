using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.SelfFence;

/// <summary>
/// Enforces this boot's lease: at its end the gate of the VM host closes, every guest is killed, and the watchdog is fed no more. It belongs to
/// the process, as the VM host does, so that it holds while the actor system is dead or starts anew.
/// </summary>
public interface ILeaseGuard
{
    /// <summary>The boot whose lease it is.</summary>
    Boot Boot { get; }

    /// <summary>What an admission is told of this node's self-fence.</summary>
    LeaseTerms Terms { get; }

    /// <summary>When what runs here must be dead, on CLOCK_BOOTTIME.</summary>
    TimeSpan Until { get; }

    /// <summary>
    /// A lease is held: the watchdog may be fed and guests may be started until it ends. One of another cluster keeps no guest alive that the cluster before may start elsewhere.
    /// </summary>
    /// <param name="until">Its end on CLOCK_BOOTTIME.</param>
    /// <param name="grantedBy">The voters.</param>
    /// <returns>Null if the gate is open now; else why it is not, as a sentence.</returns>
    Task<string?> HoldAsync(TimeSpan until, Configuration grantedBy);

    /// <summary>Decides whether guests outlive the lease; null if they never do.</summary>
    FreezeKeeper? Freeze => null;

    /// <summary>Has the watchdog fed beyond the lease. The gate stays closed.</summary>
    /// <param name="until">The end of the extension on CLOCK_BOOTTIME.</param>
    Task ExtendAsync(TimeSpan until) => Task.CompletedTask;

    /// <summary>The disarming under which guests live here without a lease; null where they go by it.</summary>
    long? LeaseFreeSince { get; }

    /// <summary>The highest log index with which this process was told that the cluster is armed; -1 before the first.</summary>
    long ArmedAt { get; }

    /// <summary>
    /// The cluster is disarmed, and the log says that this boot may run guests without a lease: it gives itself one after the other from here on,
    /// over restarts of the daemon as well. Nothing can be started by that.
    /// </summary>
    /// <param name="disarming">The log index of the disarming; one that this process has heard the end of is not followed.</param>
    /// <returns>Null if guests live on without a lease now; else why not, as a sentence.</returns>
    Task<string?> GoLeaseFreeAsync(long disarming);

    /// <summary>The cluster is armed again: the last lease that this boot gave itself runs out, and no earlier disarming is followed any more.</summary>
    /// <param name="index">The log index that it was told with.</param>
    /// <returns>Null if it goes by the lease now; else why not, as a sentence.</returns>
    Task<string?> ArmAsync(long index);

    /// <summary>
    /// Cuts a lease that is longer than those of the present terms, as one for a restart is. Before these terms are told: from their admission on the voters
    /// count no longer one, neither for this daemon nor for one after it.
    /// </summary>
    /// <returns>Null if none is longer now; else why not, as a sentence.</returns>
    Task<string?> TakeOverAsync();

    /// <summary>
    /// The daemon is about to be restarted while guests live here: the terms say so from now on, with leases that are long enough for it. One is held only
    /// once the voters know of these terms.
    /// </summary>
    /// <param name="ttl">How long the last lease shall be.</param>
    /// <returns>Null if the terms have changed; else why not, as a sentence.</returns>
    Task<string?> PrepareRestartAsync(TimeSpan ttl);

    /// <summary>
    /// Ends the lease for good if nothing runs here: the gate closes and is not opened again in this process. What a clean leave is told after.
    /// </summary>
    /// <returns>Whether nothing runs, and nothing can be started any more.</returns>
    Task<bool> RetireAsync();

    /// <summary>The names of the guests that were killed before this daemon had a lease, each once. Somebody may have brought them here by hand, and nobody else tells of their end.</summary>
    IReadOnlyList<string> TakeKilledBeforeFirstLease() => [];

    /// <summary>Lets go of the watchdog; only once it is committed that the node has left.</summary>
    Task DisarmAsync();
}
