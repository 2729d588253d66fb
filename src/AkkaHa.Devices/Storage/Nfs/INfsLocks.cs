using System.Collections.Immutable;
using AkkaHa.Core.Model.Disks;

namespace AkkaHa.Devices.Storage.Nfs;

/// <summary>This host's NFSv4 clients, and the means to release those of a host that is off.</summary>
internal interface INfsLocks
{
    /// <summary>The clients that another host can release. Touches no storage.</summary>
    ImmutableList<NfsClient> OwnClients { get; }

    /// <summary>Makes the server drop a client's locks and delegations. An unknown client is no error.</summary>
    /// <param name="client">The client of a host that has just read off.</param>
    /// <param name="deadline">The time on CLOCK_BOOTTIME after which nothing may be sent.</param>
    /// <exception cref="IOException">The server refused, or did not answer in time.</exception>
    Task ReleaseAsync(NfsClient client, TimeSpan deadline);
}
