using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Fencing.SelfFence;

/// <summary>What self-fencing needs of the VM host: the gate that admits starts, and the guests behind it.</summary>
internal interface IGuestGate
{
    /// <summary>Whether guests may start: the gate was opened, and the lease has not expired.</summary>
    bool IsGateOpen { get; }

    /// <summary>
    /// Lets guests start until the lease expires. The gate then closes by itself: no guest is resumed after that
    /// moment, even if the process or the host was suspended in between.
    /// </summary>
    /// <param name="until">The lease's expiry on CLOCK_BOOTTIME. An earlier value than before has no effect.</param>
    /// <returns>False, with the gate still closed, while a close is in progress or has left a guest alive.</returns>
    bool OpenGate(TimeSpan until);

    /// <summary>
    /// Closes the gate, kills every guest and verifies that it is dead. The gate is closed by the time this method
    /// returns. The task completes when all guests are dead or the timeout expires.
    /// </summary>
    /// <param name="reason">Why, for the log: <c>lease ended</c>.</param>
    /// <param name="timeout">How long to keep trying.</param>
    /// <param name="spared">The guests that are left running, and whose writes are not awaited.</param>
    Task<GateClosed> CloseGateAsync(string reason, TimeSpan timeout, IReadOnlySet<ResourceId>? spared = null);

    /// <summary>Kills a guest and waits until it is gone.</summary>
    Task<StopOutcome> KillAsync(ResourceId id, CancellationToken cancellationToken = default);

    /// <summary>Lists and watches all live guests on this node, including those of an earlier daemon.</summary>
    Task<IReadOnlyList<RunningGuest>> ListAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Searches for every managed guest that is not listed. It may have been started manually, and some hypervisors
    /// reveal such a guest only when asked for it. Guests that are found are listed from then on.
    /// </summary>
    /// <returns>The guests that were found.</returns>
    /// <exception cref="IOException">The status of a guest is unknown. All others were still queried.</exception>
    Task<IReadOnlyList<RunningGuest>> FindStrangersAsync(CancellationToken cancellationToken = default) =>
        Task.FromResult<IReadOnlyList<RunningGuest>>([]);
}

/// <summary>The result of closing the gate.</summary>
/// <param name="AllDead">Whether all guests on this host are verified dead. If not, only the watchdog can help.</param>
/// <param name="Killed">The guests that were killed.</param>
/// <param name="Detail">A sentence that names whatever could not be killed.</param>
internal sealed record GateClosed(bool AllDead, IReadOnlyList<string> Killed, string Detail)
{
    /// <summary>
    /// Whether all guests have exited, though their last writes may still be pending. Those block only the guests that
    /// use the same disks, so the gate may open again.
    /// </summary>
    public bool HaveGuestsEnded { get => field || AllDead; init; }
}
