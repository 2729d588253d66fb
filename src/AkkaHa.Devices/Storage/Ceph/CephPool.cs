using System.Collections.Concurrent;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Storage.Ceph;

/// <summary>
/// The objects of a pool. The whole process shares one connection, so that a failover does not have to log in first.
/// All calls block, and fail with an <see cref="IOException"/>.
/// </summary>
internal sealed class CephPool
{
    private static readonly ConcurrentDictionary<CephAccess, CephPool> _pools = new();

    private readonly CephAccess _access;
    private readonly Lock _connecting = new();
    private readonly DeviceThread _renewal = new("Ceph login", abandonedLimit: 1);
    private CephConnection? _connection;

    private CephPool(CephAccess access)
    {
        _access = access;
        // The library's threads must stop before exit() destroys its static objects.
        AppDomain.CurrentDomain.ProcessExit += (_, _) => _connection?.Dispose();
    }

    public static CephPool Of(CephAccess access) => _pools.GetOrAdd(access, key => new CephPool(key));

    /// <summary>
    /// Logs in again wherever a keyring has changed. Ceph keeps a session whose key was replaced, and a migration of
    /// keys waits for such sessions to end. The old session stays until the new key works. It does not block.
    /// </summary>
    public static void RenewLogins()
    {
        foreach (var pool in _pools.Values)
            pool._renewal.EndsWithin(() => BestEffort.Try(pool.RenewLogin), TimeSpan.Zero);
    }

    /// <summary>Part of an object; null if it does not exist.</summary>
    public byte[]? Read(string name, int limitBytes, long offset = 0) => Use(ceph =>
    {
        var buffer = new byte[limitBytes];
        var result = LibCeph.Read(ceph.Pool, name, buffer, (nuint)limitBytes, (ulong)offset);
        return result == LibCeph.NotFound ? null : buffer[..ceph.Check(result, $"read {Describe(name)}")];
    });

    /// <summary>Creates an object; false if it exists.</summary>
    public bool TryCreate(string name, byte[] data) =>
        TryChange(name, 0, null, operation => LibCeph.AddReplace(operation, data, (nuint)data.Length));

    /// <summary>Atomically replaces an object; false if it does not start as expected.</summary>
    public bool TryReplace(string name, byte[] expected, byte[] data) =>
        TryChange(name, 0, expected, operation => LibCeph.AddReplace(operation, data, (nuint)data.Length));

    /// <summary>Atomically writes part of an object; false if that is not as expected. Zeros follow its end.</summary>
    public bool TryWrite(string name, long offset, byte[] expected, byte[] data) => TryChange(
        name, offset, expected, operation => LibCeph.AddWrite(operation, data, (nuint)data.Length, (ulong)offset));

    public string Describe(string name) => $"the object {name} in the pool {_access.PoolSpec}";

    /// <summary>Calls the libraries on the shared connection.</summary>
    public T Use<T>(Func<CephConnection, T> call)
    {
        CephConnection? connection = null;
        var isHeld = false;
        try
        {
            lock (_connecting)
            {
                connection = _connection ??= CephConnection.Open(_access);
                connection.DangerousAddRef(ref isHeld);
            }

            return call(connection);
        }
        catch (IOException) when (connection is not null)
        {
            // Only a new session recovers from a blocklist entry, a new key or new caps.
            lock (_connecting)
            {
                if (_connection == connection)
                    _connection = null;
            }

            connection.Dispose();
            throw;
        }
        catch (Exception e) when (e is DllNotFoundException or EntryPointNotFoundException)
        {
            throw new IOException(LibCeph.Missing, e);
        }
        finally
        {
            if (isHeld)
                connection!.DangerousRelease();
        }
    }

    // Neither the keyring nor the login may hold up other calls, such as the storage heartbeat.
    private void RenewLogin()
    {
        CephConnection? old;
        var isHeld = false;
        lock (_connecting)
        {
            old = _connection;
            old?.DangerousAddRef(ref isHeld);
        }

        try
        {
            if (old is null || CephLoginFiles.Fingerprint(old) is not { } keys || keys == old.Keys)
                return;
            var unused = CephConnection.Open(_access);
            lock (_connecting)
            {
                if (_connection == old)
                    (_connection, unused) = (unused, old);
            }

            unused.Dispose();
        }
        finally
        {
            if (isHeld)
                old!.DangerousRelease();
        }
    }

    // Null expects that the object does not exist.
    private unsafe bool TryChange(string name, long offset, byte[]? expected, Action<nint> addChange) => Use(ceph =>
    {
        var operation = LibCeph.BeginOperation();
        try
        {
            var compared = 0;
            if (expected is null)
            {
                LibCeph.AddCreate(operation, exclusive: 1, category: 0);
            }
            else
            {
                LibCeph.AddAssertExists(operation);
                LibCeph.AddCompare(operation, expected, (nuint)expected.Length, (ulong)offset, &compared);
            }

            addChange(operation);
            var result = LibCeph.Operate(operation, ceph.Pool, name, 0, 0);
            if (result is LibCeph.Exists or <= LibCeph.Mismatch)
                return false;
            ceph.Check(result, $"write {Describe(name)}");
            return true;
        }
        finally
        {
            LibCeph.ReleaseOperation(operation);
        }
    });
}
