using System.Collections.Concurrent;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Storage;

/// <summary>
/// Gives periodic work one thread for each set of mounts. A call that hangs on a lost server then blocks neither
/// another storage, nor the mount that replaces its own.
/// </summary>
internal sealed class MountThreads(int concurrentCalls = 1)
{
    private readonly ConcurrentDictionary<string, DeviceThread> _threads = new();

    public DeviceThread Of(StorageDefinition storage) => Of($"storage {storage.Name}", [storage.Path], Mounts.All());

    public DeviceThread Of(string name, IEnumerable<string> paths, IReadOnlyList<Mount> mounts)
    {
        var ids = paths.Select(path => Mount.Holding(path, mounts)?.Id).Distinct().Order(StringComparer.Ordinal);
        return _threads.GetOrAdd($"{name} {string.Join(' ', ids)}", _ => new DeviceThread(name, concurrentCalls));
    }
}
