using System.Collections.Immutable;
using AkkaHa.Core.Model.Disks;

namespace AkkaHa.Devices.Storage.Ceph;

/// <summary>This host's Ceph clients and daemons, and the means to report those of a host that is off.</summary>
internal interface ICephHost
{
    /// <summary>The result of the last scan. It never waits for Ceph.</summary>
    ImmutableList<CephIdentity> OwnIdentities { get; }

    /// <summary>Marks OSDs down, fails metadata servers and blocklists clients. One that is gone is no error.</summary>
    /// <param name="identities">Those of one storage, on a host that has just read off.</param>
    /// <param name="deadline">The time on CLOCK_BOOTTIME after which nothing may be sent.</param>
    /// <exception cref="IOException">Ceph refused.</exception>
    /// <exception cref="TimeoutException">Ceph did not answer in time.</exception>
    Task ReleaseAsync(ImmutableList<CephIdentity> identities, TimeSpan deadline);

    /// <summary>
    /// Resets this host's connections to a dead monitor. Its OSDs and clients would otherwise wait 30 s for it, and
    /// the OSDs can take over nothing meanwhile.
    /// </summary>
    /// <param name="dead">The monitor.</param>
    /// <param name="callsElection">Whether this host's monitor calls an election, if none has been held.</param>
    Task AbandonAsync(CephIdentity dead, bool callsElection);
}
