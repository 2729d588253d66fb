using System.Collections.Frozen;
using AkkaHa.Devices.Inventory;

namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>
/// Finds copies of HA guests that were started outside their driver, under any name. The daemon writes the guests'
/// fingerprints to a file. They stay in memory here, even if the daemon dies and its files are deleted.
/// </summary>
internal sealed class KnownCopies(TraitFile file)
{
    private GuestMatcher _fingerprints = GuestMatcher.Empty;
    private DateTime? _loadedAt;
    private bool _isStale;
    private volatile bool _mayRespawn;

    /// <summary>All HA guests, wherever they run.</summary>
    public IReadOnlyList<GuestTraits> Guests { get; private set; } = [];

    /// <summary>Reloads the fingerprints if the daemon has changed them.</summary>
    public void Reload()
    {
        try
        {
            if (file.WrittenAt is not { } writtenAt || writtenAt == _loadedAt)
                return;
            Guests = file.Read();
            _fingerprints = new GuestMatcher(Guests);
            (_loadedAt, _isStale) = (writtenAt, false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The daemon may have adopted a guest since.
            _isStale = true;
        }
    }

    /// <summary>
    /// Records whether a copy that may respawn is alive. One that was killed at lease expiry counts as alive until the
    /// next lease, because it could respawn after time has proven this node dead.
    /// </summary>
    /// <param name="hasLease">
    /// Called after the scan, because the daemon kills guests as soon as the lease expires.
    /// </param>
    public void TrackRespawning(Func<bool> hasLease)
    {
        var isAlive = Guests.SelectMany(guest => guest.MayRespawn).Any(process => process.Exists());
        if (hasLease())
            _mayRespawn = isAlive;
    }

    /// <summary>Whether any copy may be alive on this node, apart from some processes.</summary>
    public bool MayAnyBeAlive(IReadOnlySet<int>? except = null) =>
        _isStale || _mayRespawn || HostInventory.AnyCopyOf(_fingerprints, except ?? FrozenSet<int>.Empty);
}
