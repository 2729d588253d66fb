using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Storage.Ceph;

/// <summary>A session with a Ceph cluster and one open pool. It closes after the last call that uses it.</summary>
internal sealed class CephConnection : SafeHandleZeroOrMinusOneIsInvalid
{
    /// <summary>
    /// An OSD that dies with its host blocks requests until Ceph marks it down, by default after 20 s of silence.
    /// </summary>
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    private readonly CephAccess _access;

    private CephConnection(CephAccess access)
        : base(ownsHandle: true) => _access = access;

    public nint Cluster => handle;

    public nint Pool { get; private set; }

    /// <exception cref="IOException">The pool cannot be opened.</exception>
    public static CephConnection Open(CephAccess access)
    {
        var connection = new CephConnection(access);
        try
        {
            connection.Connect();
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>Returns a result unless it is an error.</summary>
    /// <exception cref="IOException">It is an error; the errno is the exception's HResult.</exception>
    public int Check(long result, string action)
    {
        if (result >= 0)
            return (int)result;
        var advice = result is LibCeph.NotPermitted or LibCeph.AccessDenied
            ? $". Check its key, and that it has the caps mon 'profile rbd' osd 'profile rbd pool={_access.Pool}'"
            : "";
        var error = Marshal.GetPInvokeErrorMessage((int)-result);
        throw new IOException(
            $"Ceph user client.{_access.User ?? "admin"} cannot {action}: {error}{advice}", (int)-result);
    }

    protected override bool ReleaseHandle()
    {
        if (Pool != 0)
            LibCeph.ClosePool(Pool);
        LibCeph.Shutdown(handle);
        return true;
    }

    private void Connect()
    {
        Check(LibCeph.Create(out var cluster, _access.User), "create a client");
        SetHandle(cluster);
        Set("log_to_stderr", "false");
        Set("err_to_stderr", "false");
        var read = LibCeph.ReadConfig(cluster, _access.ConfigFile);
        if (_access.ConfigFile is not null || _access.Monitors is null)
            Check(read, $"read {_access.ConfigFile ?? "/etc/ceph/ceph.conf to find the monitors"}");
        var seconds = RequestTimeout.TotalSeconds.ToString(CultureInfo.InvariantCulture);
        Set("mon_host", _access.Monitors);
        Set("keyring", _access.Keyring);
        Set("client_mount_timeout", "10");
        Set("rados_mon_op_timeout", seconds);
        Set("rados_osd_op_timeout", seconds);
        Set("rbd_cache", "false");
        Set("admin_socket", "");
        Set("log_file", "");
        Check(
            LibCeph.Connect(cluster),
            $"connect to {_access.Monitors ?? "the monitors"} with {_access.Keyring ?? "its default keyring"}");
        Check(LibCeph.OpenPool(cluster, _access.Pool, out var pool), $"open the pool {_access.Pool}");
        Pool = pool;
        LibCeph.SetNamespace(pool, _access.Namespace);
        // Otherwise every write to a full pool blocks, even one that needs no space.
        LibCeph.TryWhenFull(pool);
    }

    private void Set(string option, string? value)
    {
        if (value is not null)
            Check(LibCeph.SetOption(handle, option, value), $"set {option} to '{value}'");
    }
}
