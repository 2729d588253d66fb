using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Storage.Ceph;

/// <summary>Probes a pool with a write, which all replicas must acknowledge.</summary>
internal sealed class CephProbe(StorageDefinition storage, CephAccess access, TimeProvider time) : IStorageProbe
{
    // All nodes write the same object. With one each, a dead OSD would fail the probes of only some nodes, and their
    // guests would be killed and restarted on nodes that are no better off.
    private const string ObjectName = "akkaha.probe";

    private readonly DeviceThread _thread = new($"Ceph pool {access.PoolSpec}");

    public StorageDefinition Storage => storage;

    public bool IsReadOnly { get; init; }

    public async Task<ProbeResult> ProbeAsync(TimeSpan deadline, CancellationToken cancellationToken = default)
    {
        CephPool.RenewLogins();
        var started = time.GetTimestamp();
        try
        {
            await _thread.RunAsync(Probe, deadline, time, cancellationToken).ConfigureAwait(false);
            return new ProbeResult(true, time.GetElapsedTime(started));
        }
        catch (Exception e) when (e is IOException or TimeoutException)
        {
            // Guests have their own sessions, which outlive a key or its capabilities.
            var hasTimedOut = e is TimeoutException or { HResult: -LibCeph.TimedOut };
            var fault = hasTimedOut ? StorageFault.Hang : StorageFault.Refused;
            var error = $"{storage.Name}: {e.Message.TrimEnd('.')}.";
            return ProbeResult.Failure(fault, error, time.GetElapsedTime(started));
        }
    }

    private int Probe()
    {
        var pool = CephPool.Of(access);
        if (IsReadOnly)
            return pool.Read(ObjectName, 1)?.Length ?? 0;
        return pool.Use(ceph =>
        {
            var result = LibCeph.Write(ceph.Pool, ObjectName, "\n"u8, 1, 0);
            var isFull = result is LibCeph.NoSpace or LibCeph.OverQuota;
            return isFull ? 0 : ceph.Check(result, $"write {pool.Describe(ObjectName)}");
        });
    }
}
