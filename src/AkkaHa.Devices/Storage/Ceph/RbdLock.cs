using System.Globalization;
using System.Text;

namespace AkkaHa.Devices.Storage.Ceph;

/// <summary>The lock on an RBD image, as <c>rbd lock ls</c> shows it. All calls block.</summary>
/// <param name="Image">The image.</param>
/// <param name="Header">The object that carries the image's lock and watches.</param>
/// <param name="Client">The holder: <c>client.4711</c>.</param>
/// <param name="Cookie">The lock's id.</param>
/// <param name="Address">The holder's address and nonce, which identify one client on its host.</param>
internal sealed record RbdLock(RbdImage Image, string Header, string Client, string Cookie, string Address)
{
    // Linux numbers its watches from here (CEPH_LINGER_ID_START). librbd uses addresses in user space.
    public const ulong FirstKernelWatch = 0xffff000000000000;

    // The minimum: OSDs count this timeout in whole seconds.
    private const ulong PingTimeoutMs = 1000;
    private const int TextBytes = 4096;

    /// <summary>
    /// Whether librbd took it automatically. A manual lock is the administrator's. A kernel client serves all mapped
    /// images of its host, so blocklisting one that is merely slow would break the disks of other guests.
    /// </summary>
    public bool IsHeldByLibrbd => Cookie.Split(' ') is ["auto", var watch]
        && ulong.TryParse(watch, NumberStyles.None, CultureInfo.InvariantCulture, out var id) && id < FirstKernelWatch;

    /// <summary>The exclusive lock on an image; null if it has none.</summary>
    public static RbdLock? Find(RbdImage image) => image.Inspect((ceph, handle) =>
    {
        byte[] tag = new byte[TextBytes], client = new byte[TextBytes], id = new byte[TextBytes];
        byte[] cookie = new byte[TextBytes], address = new byte[TextBytes];
        nuint tagBytes = TextBytes, clientBytes = TextBytes, cookieBytes = TextBytes, addressBytes = TextBytes;
        var count = LibCeph.ListLockers(
            handle, out var exclusive, tag, ref tagBytes, client, ref clientBytes,
            cookie, ref cookieBytes, address, ref addressBytes);
        if (ceph.Check(count, $"list the locks of {image}") != 1 || exclusive == 0)
            return null;
        ceph.Check(LibCeph.GetImageId(handle, id, TextBytes), $"read the id of {image}");
        return new RbdLock(image, $"rbd_header.{Text(id)}", Text(client), Text(cookie), Text(address));
    });

    /// <summary>
    /// Makes the OSD ping the image's watchers, and returns whether the holder failed to answer. Clients treat an empty
    /// notification as a hint to reread the header.
    /// </summary>
    public unsafe bool IsHolderSilent() => CephPool.Of(Image.Access).Use(ceph =>
    {
        nint reply = 0;
        nuint length = 0;
        try
        {
            var result = LibCeph.Notify(ceph.Pool, Header, 0, 0, PingTimeoutMs, &reply, &length);
            // A timeout without a reply is this node's own, and says nothing about the holder.
            if (result != LibCeph.TimedOut || length == 0)
            {
                ceph.Check(result, $"ping the clients of {Image}");
                return false;
            }

            LibCeph.Watcher* watchers = null;
            var decoded = LibCeph.DecodeReply(reply, length, out var acks, out var ackCount, &watchers, out var count);
            ceph.Check(decoded, $"read the answers of the clients of {Image}");
            var silent = new ReadOnlySpan<LibCeph.Watcher>(watchers, (int)count).ToArray();
            LibCeph.FreeDecodedReply(acks, ackCount, watchers);
            return silent.Any(watcher => Client == FormattableString.Invariant($"client.{watcher.ClientId}"));
        }
        finally
        {
            LibCeph.FreeBuffer(reply);
        }
    });

    /// <summary>Blocklists the holder for Ceph's default time and then removes the lock, as librbd would.</summary>
    /// <returns>False if the lock had gone meanwhile.</returns>
    public bool Break() => CephPool.Of(Image.Access).Use(ceph =>
    {
        ceph.Check(LibCeph.Blocklist(ceph.Cluster, Address, seconds: 0), $"blocklist {Address}");
        return Remove();
    });

    /// <summary>Removes the lock of a holder that is blocklisted; false if it had gone meanwhile.</summary>
    public bool Remove() => CephPool.Of(Image.Access).Use(ceph =>
    {
        var result = LibCeph.BreakLock(ceph.Pool, Header, "rbd_lock", Client, Cookie);
        return result != LibCeph.NotFound && ceph.Check(result, $"remove the lock of {Image}") == 0;
    });

    private static string Text(byte[] buffer) => Encoding.UTF8.GetString(buffer).Split('\0', 2)[0];
}
