using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Host;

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

/// <summary>
/// Owns a node's guests and the gate that admits their starts. It belongs to the process, so that it survives a restart
/// of the actor system.
/// </summary>
internal interface IVmHost
{
    /// <summary>Whether guests may start: the gate was opened, and the lease has not expired.</summary>
    bool IsGateOpen { get; }

    /// <summary>
    /// The guests that were manually migrated away from this boot (see <see cref="Unmanaged.Departures"/>).
    /// </summary>
    IEnumerable<ResourceId> MovedByHand => [];

    /// <summary>The names of its drivers, the default one first.</summary>
    IEnumerable<string> Drivers => [];

    /// <inheritdoc cref="IHypervisor.CheckAsync" />
    Task<ImmutableSortedDictionary<ResourceId, string>> CheckAsync(
        IReadOnlyList<VmDefinition> guests, CancellationToken cancellationToken = default) =>
        Task.FromResult(ImmutableSortedDictionary<ResourceId, string>.Empty);

    /// <summary>What the hypervisor can do.</summary>
    Task<HypervisorCapabilities> CapabilitiesAsync(CancellationToken cancellationToken = default);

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
    Task<GateClosed> CloseGateAsync(string reason, TimeSpan timeout);

    /// <summary>Spawns a guest paused under the gate's lock, and resumes it only if the gate is still open.</summary>
    Task<StartOutcome> StartAsync(VmDefinition definition, Token token, CancellationToken cancellationToken = default);

    /// <summary>
    /// Waits for the starts in progress. Each of their guests is then either running and listed, or dead.
    /// </summary>
    Task SettleAsync();

    /// <summary>Asks a guest to shut down; kills it when the timeout has passed.</summary>
    Task<StopOutcome> StopAsync(ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default);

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

    /// <summary>
    /// Calls back once for each guest that exits. The callback must only forward the event. Dispose the result to
    /// unsubscribe.
    /// </summary>
    IDisposable Watch(Action<GuestExit> onExit);
}
