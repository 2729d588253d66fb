using System.Runtime.InteropServices;

namespace AkkaHa.Devices.Storage.Ceph;

/// <summary>The C interface of librados and librbd, Ceph 16 or later. A negative result is an errno.</summary>
internal static unsafe partial class LibCeph
{
    public const int NotPermitted = -1;
    public const int NotFound = -2;
    public const int AccessDenied = -13;
    public const int Exists = -17;
    public const int NoSpace = -28;
    public const int TimedOut = -110;
    public const int OverQuota = -122;

    /// <summary>A failed comparison returns this minus the offset of the first difference.</summary>
    public const int Mismatch = -4095;

    public const string Missing = "The libraries of Ceph 16 or later are missing: apt install librbd1";

    private const string Rados = "librados.so.2";
    private const string Rbd = "librbd.so.1";
    private const StringMarshalling Utf8 = StringMarshalling.Utf8;

    /// <summary><c>notify_timeout_t</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public readonly record struct Watcher(ulong ClientId, ulong Cookie);

    /// <summary><c>rbd_image_watcher_t</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public readonly record struct ImageWatcher(nint Address, long ClientId, ulong Cookie);

    [LibraryImport(Rados, EntryPoint = "rados_create", StringMarshalling = Utf8)]
    public static partial int Create(out nint cluster, string? user);

    [LibraryImport(Rados, EntryPoint = "rados_conf_read_file", StringMarshalling = Utf8)]
    public static partial int ReadConfig(nint cluster, string? path);

    [LibraryImport(Rados, EntryPoint = "rados_conf_set", StringMarshalling = Utf8)]
    public static partial int SetOption(nint cluster, string option, string value);

    [LibraryImport(Rados, EntryPoint = "rados_conf_get", StringMarshalling = Utf8)]
    public static partial int GetOption(nint cluster, string option, Span<byte> value, nuint length);

    [LibraryImport(Rados, EntryPoint = "rados_connect")]
    public static partial int Connect(nint cluster);

    [LibraryImport(Rados, EntryPoint = "rados_shutdown")]
    public static partial void Shutdown(nint cluster);

    [LibraryImport(Rados, EntryPoint = "rados_blocklist_add", StringMarshalling = Utf8)]
    public static partial int Blocklist(nint cluster, string address, uint seconds);

    [LibraryImport(Rados, EntryPoint = "rados_mon_command", StringMarshalling = Utf8)]
    public static partial int MonitorCommand(
        nint cluster, [In] string[] command, nuint count, nint input, nuint inputLength,
        out nint output, out nuint outputLength, nint status, nint statusLength);

    [LibraryImport(Rados, EntryPoint = "rados_ioctx_create", StringMarshalling = Utf8)]
    public static partial int OpenPool(nint cluster, string name, out nint pool);

    [LibraryImport(Rados, EntryPoint = "rados_ioctx_destroy")]
    public static partial void ClosePool(nint pool);

    [LibraryImport(Rados, EntryPoint = "rados_ioctx_set_namespace", StringMarshalling = Utf8)]
    public static partial void SetNamespace(nint pool, string name);

    [LibraryImport(Rados, EntryPoint = "rados_set_pool_full_try")]
    public static partial void TryWhenFull(nint pool);

    [LibraryImport(Rados, EntryPoint = "rados_read", StringMarshalling = Utf8)]
    public static partial int Read(nint pool, string name, Span<byte> buffer, nuint length, ulong offset);

    [LibraryImport(Rados, EntryPoint = "rados_write", StringMarshalling = Utf8)]
    public static partial int Write(nint pool, string name, ReadOnlySpan<byte> data, nuint length, ulong offset);

    [LibraryImport(Rados, EntryPoint = "rados_remove", StringMarshalling = Utf8)]
    public static partial int Remove(nint pool, string name);

    [LibraryImport(Rados, EntryPoint = "rados_create_write_op")]
    public static partial nint BeginOperation();

    [LibraryImport(Rados, EntryPoint = "rados_write_op_create")]
    public static partial void AddCreate(nint operation, int exclusive, nint category);

    [LibraryImport(Rados, EntryPoint = "rados_write_op_cmpext")]
    public static partial void AddCompare(
        nint operation, ReadOnlySpan<byte> expected, nuint length, ulong offset, int* result);

    [LibraryImport(Rados, EntryPoint = "rados_write_op_assert_exists")]
    public static partial void AddAssertExists(nint operation);

    [LibraryImport(Rados, EntryPoint = "rados_write_op_write")]
    public static partial void AddWrite(nint operation, ReadOnlySpan<byte> data, nuint length, ulong offset);

    [LibraryImport(Rados, EntryPoint = "rados_write_op_write_full")]
    public static partial void AddReplace(nint operation, ReadOnlySpan<byte> data, nuint length);

    [LibraryImport(Rados, EntryPoint = "rados_write_op_operate", StringMarshalling = Utf8)]
    public static partial int Operate(nint operation, nint pool, string name, nint time, int flags);

    [LibraryImport(Rados, EntryPoint = "rados_release_write_op")]
    public static partial void ReleaseOperation(nint operation);

    [LibraryImport(Rados, EntryPoint = "rados_notify2", StringMarshalling = Utf8)]
    public static partial int Notify(
        nint pool, string name, nint payload, int length, ulong timeoutMs, nint* reply, nuint* replyLength);

    [LibraryImport(Rados, EntryPoint = "rados_decode_notify_response")]
    public static partial int DecodeReply(
        nint reply, nuint length, out nint acks, out nuint ackCount, Watcher** silent, out nuint silentCount);

    [LibraryImport(Rados, EntryPoint = "rados_free_notify_response")]
    public static partial void FreeDecodedReply(nint acks, nuint ackCount, Watcher* silent);

    [LibraryImport(Rados, EntryPoint = "rados_buffer_free")]
    public static partial void FreeBuffer(nint buffer);

    [LibraryImport(Rados, EntryPoint = "rados_break_lock", StringMarshalling = Utf8)]
    public static partial int BreakLock(nint pool, string name, string lockName, string client, string cookie);

    [LibraryImport(Rbd, EntryPoint = "rbd_create", StringMarshalling = Utf8)]
    public static partial int CreateImage(nint pool, string name, ulong size, ref int order);

    [LibraryImport(Rbd, EntryPoint = "rbd_open", StringMarshalling = Utf8)]
    public static partial int OpenImage(nint pool, string name, out nint image, string? snapshot);

    [LibraryImport(Rbd, EntryPoint = "rbd_open_read_only", StringMarshalling = Utf8)]
    public static partial int OpenImageReadOnly(nint pool, string name, out nint image, string? snapshot);

    [LibraryImport(Rbd, EntryPoint = "rbd_close")]
    public static partial int CloseImage(nint image);

    [LibraryImport(Rbd, EntryPoint = "rbd_get_id")]
    public static partial int GetImageId(nint image, Span<byte> id, nuint length);

    [LibraryImport(Rbd, EntryPoint = "rbd_watchers_list")]
    public static partial int ListWatchers(nint image, Span<ImageWatcher> watchers, ref nuint count);

    [LibraryImport(Rbd, EntryPoint = "rbd_watchers_list_cleanup")]
    public static partial void FreeWatchers(Span<ImageWatcher> watchers, nuint count);

    [LibraryImport(Rbd, EntryPoint = "rbd_read")]
    public static partial nint ReadImage(nint image, ulong offset, nuint length, Span<byte> buffer);

    [LibraryImport(Rbd, EntryPoint = "rbd_write")]
    public static partial nint WriteImage(nint image, ulong offset, nuint length, ReadOnlySpan<byte> data);

    [LibraryImport(Rbd, EntryPoint = "rbd_list_lockers")]
    public static partial nint ListLockers(
        nint image, out int exclusive, Span<byte> tag, ref nuint tagLength, Span<byte> clients, ref nuint clientsLength,
        Span<byte> cookies, ref nuint cookiesLength, Span<byte> addresses, ref nuint addressesLength);
}
