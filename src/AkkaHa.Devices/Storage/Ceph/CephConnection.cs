using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Storage.Ceph;

/// <summary>
/// A session with a Ceph cluster and at most one open pool. It closes after the last call that uses it.
/// </summary>
internal sealed class CephConnection : SafeHandleZeroOrMinusOneIsInvalid
{
    /// <summary>
    /// An OSD that dies with its host blocks requests until Ceph marks it down, by default after 20 s of silence.
    /// </summary>
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan LoginTimeout = TimeSpan.FromSeconds(10);

    private readonly CephAccess _access;

    private CephConnection(CephAccess access)
        : base(ownsHandle: true) => _access = access;

    public nint Cluster => handle;

    public nint Pool { get; private set; }

    /// <summary>The <see cref="CephLoginFiles.Fingerprint"/> just before its login.</summary>
    public string? Keys { get; private set; }

    /// <exception cref="IOException">The pool cannot be opened.</exception>
    public static CephConnection Open(CephAccess access, TimeSpan? timeout = null)
    {
        var connection = new CephConnection(access);
        try
        {
            connection.Connect(timeout);
            return connection;
        }
        catch (Exception e) when (e is DllNotFoundException or EntryPointNotFoundException)
        {
            throw new IOException(LibCeph.Missing, e);
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>Limits how long a later command waits for the monitors, and is sent again.</summary>
    public void LimitCommandsTo(TimeSpan timeout) => Set("rados_mon_op_timeout", Seconds(timeout));

    /// <summary>A setting of this client; empty if it has none.</summary>
    public string Option(string name)
    {
        var value = new byte[4096];
        _ = LibCeph.GetOption(handle, name, value, (nuint)value.Length);
        return Encoding.UTF8.GetString(value).TrimEnd('\0');
    }

    /// <summary>Returns a result unless it is an error.</summary>
    /// <exception cref="IOException">It is an error; the errno is the exception's HResult.</exception>
    public int Check(long result, string action, string? caps = null)
    {
        if (result >= 0)
            return (int)result;
        caps ??= "the caps mon 'profile rbd'" + (_access.Pool == "" ? "" : $" osd 'profile rbd pool={_access.Pool}'");
        var advice = result is LibCeph.NotPermitted or LibCeph.AccessDenied
            ? $". Check its key, and that it has {caps}"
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

    // Ceph takes whole seconds, and 0 would mean no limit.
    private static string Seconds(TimeSpan time) =>
        Math.Max(1, (int)time.TotalSeconds).ToString(CultureInfo.InvariantCulture);

    private void Connect(TimeSpan? timeout)
    {
        Check(LibCeph.Create(out var cluster, _access.User), "create a client");
        SetHandle(cluster);
        Set("log_to_stderr", "false");
        Set("err_to_stderr", "false");
        var read = LibCeph.ReadConfig(cluster, _access.ConfigFile);
        if (_access.ConfigFile is not null || _access.Monitors is null)
            Check(read, $"read {_access.ConfigFile ?? "/etc/ceph/ceph.conf to find the monitors"}");
        Set("mon_host", _access.Monitors);
        Set("keyring", _access.Keyring);
        Set("client_mount_timeout", Seconds(timeout ?? LoginTimeout));
        LimitCommandsTo(timeout ?? RequestTimeout);
        Set("rados_osd_op_timeout", Seconds(RequestTimeout));
        // By default a client stays with a dead monitor for 30 s, and does not learn that the OSDs are down too.
        Set("mon_client_ping_interval", "1");
        Set("mon_client_ping_timeout", "4");
        Set("rbd_cache", "false");
        Set("admin_socket", "");
        Set("log_file", "");
        Keys = CephLoginFiles.Fingerprint(this);
        Check(
            LibCeph.Connect(cluster),
            $"connect to {_access.Monitors ?? "the monitors"} with {_access.Keyring ?? "its default keyring"}");
        if (_access.Pool == "")
            return;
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
