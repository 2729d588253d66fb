using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>The processes and the packet filter on which a <see cref="HoldKeeper"/> acts.</summary>
internal interface IHoldHost
{
    /// <summary>The released guests that are still paused.</summary>
    ImmutableSortedSet<ResourceId> Resuming { get; }

    /// <summary>Whether a chosen guest still has its process.</summary>
    bool IsAnyAlive { get; }

    /// <summary>Selects those of the guests that run here and can be frozen. It does nothing to them yet.</summary>
    /// <returns>The guests to hold: the chosen ones that can continue afterwards.</returns>
    /// <exception cref="IOException">The processes cannot be read.</exception>
    ImmutableSortedSet<ResourceId> Choose(IReadOnlySet<ResourceId> permitted, IReadOnlySet<ResourceId> migrating);

    /// <summary>
    /// Freezes the chosen guests that are to be killed, so that their exit may take longer than the watchdog's timeout.
    /// They are not paused, because resuming one in a migration could run a second copy.
    /// </summary>
    /// <exception cref="IOException">One of them could not be frozen.</exception>
    void FreezeUnheld();

    /// <summary>Pauses and freezes the guests to hold, and filters the writes of all chosen ones.</summary>
    /// <exception cref="IOException">A step has failed. The others stay in place.</exception>
    void Hold();

    /// <summary>
    /// Blocks the connections that this host opens, if that makes a killed guest harmless. Such a guest does not exit
    /// while its storage hangs, and its writes wait in a client that the guest does not own.
    /// </summary>
    /// <param name="clusterPorts">The TCP ports that stay open, so that a lease can end the hold.</param>
    /// <exception cref="IOException">The filter could not be installed.</exception>
    void Seal(IReadOnlyList<int> clusterPorts);

    /// <summary>Checks that the guests are still frozen and their writes still filtered.</summary>
    /// <exception cref="IOException">They are not.</exception>
    void Verify();

    /// <summary>Whether no other guest is alive, and all pending writes are filtered.</summary>
    bool IsAllElseGone();

    /// <summary>Whether no guest is alive, and no write is pending.</summary>
    bool IsEmpty();

    /// <summary>Lifts the filter, and lets the guests that still exist continue.</summary>
    /// <exception cref="IOException">It must be called again.</exception>
    void Release();
}
