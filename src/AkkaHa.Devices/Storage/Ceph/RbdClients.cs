using System.Net;
using System.Runtime.InteropServices;
using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Storage.Ceph;

/// <summary>
/// The Ceph clients through which a guest instance writes an image. They are recorded in the pool because Ceph forgets
/// a silent watcher after 30 s, and a client holds no lock before its first write. All calls block.
/// </summary>
internal sealed class RbdClients(RbdImage image, GuestInstance instance)
{
    private const int LimitBytes = 65536;
    private const int MaxWatchers = 256;

    private readonly CephPool _pool = CephPool.Of(image.Access);
    private readonly string _object = $"akkaha.{image.Name}.clients";

    // The guard of version 0.2.0 lets a node without quorum restart the guest. Such a node omits the last word, so its
    // record does not count.
    private readonly string _heading = $"{instance.Id} {instance.Boot.Node} {instance.Boot.Id} {instance.Token}"
        + (instance.NeedsGuard ? " guarded" : "");

    /// <summary>Adds the clients on this host to the instance's record.</summary>
    public void Register()
    {
        var local = Watchers().FindAll(address => HostOf(address) is { } host && LocalAddress.IsOwn(host));
        if (local.Count == 0)
            throw new IOException($"Ceph lists no client of {image} at an address of {instance.Boot.Node}");
        var found = _pool.Read(_object, LimitBytes);
        var known = Parse(found);
        if (local.TrueForAll(known.Contains))
            return;
        var record = Encoding.UTF8.GetBytes($"{_heading}\n{string.Join('\n', known.Union(local))}\n");
        if (!(found is null ? _pool.TryCreate(_object, record) : _pool.TryReplace(_object, found, record)))
            throw new IOException($"another node changed {_pool.Describe(_object)}");
    }

    /// <summary>The registered clients, and any that their host has added since.</summary>
    public List<string> Find()
    {
        var registered = Parse(_pool.Read(_object, LimitBytes));
        if (registered.Length == 0)
            throw new IOException($"{instance.Boot.Node} had not registered its client of {image}");
        var current = Watchers();
        if (RbdLock.Find(image) is { IsHeldByLibrbd: true } held)
            current.Add(held.Address);
        var hosts = registered.Select(HostOf).ToHashSet();
        return [.. registered.Union(current.Where(address => hosts.Contains(HostOf(address))))];
    }

    // IP:PORT/NONCE. Blocklisting the nonce 0 would hit every client of the host, Ceph's own daemons included.
    private static IPAddress? HostOf(string address) =>
        address.Split('/') is [var socket, not ("0" or "")] && IPEndPoint.TryParse(socket, out var endpoint)
            ? endpoint.Address
            : null;

    private string[] Parse(byte[]? record) =>
        Encoding.UTF8.GetString(record ?? []).Split('\n') is [var heading, .. var addresses, ""]
        && heading == _heading && addresses.All(address => HostOf(address) is not null)
            ? addresses
            : [];

    private List<string> Watchers() => image.Inspect((ceph, handle) =>
    {
        var watchers = new LibCeph.ImageWatcher[MaxWatchers];
        nuint count = MaxWatchers;
        ceph.Check(LibCeph.ListWatchers(handle, watchers, ref count), $"list the clients of {image}");
        var addresses = watchers.Take((int)count).Where(watcher => watcher.Cookie < RbdLock.FirstKernelWatch)
            .Select(watcher => Marshal.PtrToStringUTF8(watcher.Address)!).ToList();
        LibCeph.FreeWatchers(watchers, count);
        return addresses;
    });
}
