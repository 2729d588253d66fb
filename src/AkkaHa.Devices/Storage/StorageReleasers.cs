using System.Collections.Immutable;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Devices.Storage.Nfs;

namespace AkkaHa.Devices.Storage;

/// <summary>This node's means to tell each kind of storage that a host is off.</summary>
internal sealed record StorageReleasers(INfsLocks? Nfs, ICephHost? Ceph)
{
    /// <summary>Releases identities that one request covers. Nothing is sent after the deadline.</summary>
    public Task ReleaseAsync(ImmutableList<StorageIdentity> batch, TimeSpan deadline) => batch[0] switch
    {
        NfsClient client when Nfs is not null => Nfs.ReleaseAsync(client, deadline),
        CephIdentity when Ceph is not null => Ceph.ReleaseAsync([.. batch.Cast<CephIdentity>()], deadline),
        _ => Task.FromException(new IOException("this node has no client for that storage")),
    };
}
