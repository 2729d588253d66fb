using System.Globalization;

namespace AkkaHa.Devices.Storage.Ceph;

/// <summary>The clients that a Ceph cluster refuses. All calls block.</summary>
internal sealed class CephBlocklist(CephAccess access, TimeProvider time)
{
    // Ceph has no permanent entries, and nobody knows when a suspended host resumes.
    private static readonly TimeSpan Duration = TimeSpan.FromDays(3650);

    private readonly CephPool _pool = CephPool.Of(access);

    /// <summary>Adds a client, and reads its entry back.</summary>
    /// <exception cref="IOException">The client has no lasting entry.</exception>
    public void Add(string address)
    {
        _pool.Use(ceph =>
            ceph.Check(LibCeph.Blocklist(ceph.Cluster, address, (uint)Duration.TotalSeconds), $"blocklist {address}"));
        // Adding an address again does not extend its entry, and librbd adds one for an hour when it breaks a lock.
        var until = List().Split('\n').Select(line => line.Split(' ')).FirstOrDefault(entry => entry[0] == address)?[^1];
        var lasts = DateTimeOffset.TryParse(until, CultureInfo.InvariantCulture, out var end)
            && end - time.GetUtcNow() > Duration / 2;
        if (!lasts)
        {
            throw new IOException(until is null
                ? $"Ceph's blocklist lacks the new entry for {address}"
                : $"{address} is blocklisted only until {until}. To have it renewed: ceph osd blocklist rm {address}");
        }
    }

    private string List() => _pool.Use(ceph => new CephMonitors(ceph).Run(new() { ["prefix"] = "osd blocklist ls" }));
}
