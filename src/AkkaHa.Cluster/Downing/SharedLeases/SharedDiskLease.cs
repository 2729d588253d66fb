using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
using AkkaHa.Devices.Storage.SharedLeases;

namespace AkkaHa.Cluster.Downing.SharedLeases;

/// <summary>A lease in a directory that all contenders have mounted.</summary>
internal sealed class SharedDiskLease : StoredLease
{
    /// <summary>Called by <see cref="LeaseProvider"/>.</summary>
    public SharedDiskLease(LeaseSettings settings, ExtendedActorSystem system)
        : base(settings, StoreOf(settings), LeaseRuntime.Default) => system.RegisterOnTermination(Stop);

    private static DiskLeaseStore StoreOf(LeaseSettings settings)
    {
        var directory = settings.LeaseConfig.GetString("directory", "");
        return Path.IsPathRooted(directory)
            ? new DiskLeaseStore(directory, settings.LeaseName, LeaseRuntime.Default.Time, settings.TimeoutSettings.OperationTimeout)
            : throw new ConfigurationException(
                $"The shared-disk lease '{settings.LeaseName}' needs an absolute path as its directory, but has '{directory}'.");
    }
}
