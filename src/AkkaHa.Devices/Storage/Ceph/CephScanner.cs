using System.Net;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Storage.Ceph;

/// <summary>Finds the Ceph clients and daemons of this host. It blocks, but touches no mount.</summary>
/// <param name="socketDirectory">Where Ceph's programs have their admin sockets.</param>
/// <param name="sys">Where sysfs is mounted.</param>
internal sealed class CephScanner(string socketDirectory = AdminSocket.DefaultDirectory, string sys = "/sys")
{
    public List<AdminSocket> Sockets() => AdminSocket.In(socketDirectory);

    /// <summary>
    /// The clients of a storage's mount or mapped images. If the kernel's clients belong to several clusters, the
    /// others' are included: their addresses are just as dead.
    /// </summary>
    public IEnumerable<CephIdentity> Clients(StorageDefinition storage)
    {
        var addresses = storage.Type == StorageType.Cephfs ? FuseMounts(storage).Concat(KernelMounts()) : MappedImages();
        return addresses.Where(HasNonce).Distinct().Order(StringComparer.Ordinal)
            .Select(address => new CephIdentity(storage.Name, CephRole.Client, address));
    }

    /// <summary>The daemons of a storage's cluster. Ceph is asked only if this host has their sockets.</summary>
    /// <exception cref="IOException">Ceph does not answer.</exception>
    public List<CephIdentity> Daemons(StorageDefinition storage)
    {
        var sockets = Sockets().ToLookup(socket => socket.Type);
        List<CephDaemon> Own(string type, Func<CephMonitors, List<CephDaemon>> list) => !sockets.Contains(type)
            ? []
            : CephPool.Of(storage.CephLogin!).Use(ceph => list(new CephMonitors(ceph)))
                .FindAll(daemon => daemon.Host is { } host && LocalAddress.IsOwn(host));
        return
        [
            .. from socket in sockets["mon"]
               select new CephIdentity(storage.Name, CephRole.Monitor, socket.Id) { Endpoints = EndpointsOf(socket) },
            .. from osd in Own("osd", monitors => monitors.Osds())
               where sockets["osd"].Any(socket => socket.Id == osd.Name)
               select new CephIdentity(storage.Name, CephRole.Osd, osd.Name) { UpFrom = osd.UpFrom },
            .. from server in storage.Type == StorageType.Cephfs ? Own("mds", m => m.MetadataServers()) : []
               select new CephIdentity(storage.Name, CephRole.Mds, server.Name),
        ];
    }

    private static string EndpointsOf(AdminSocket monitor) => string.Join(
        ' ',
        from each in monitor.Query("mon_status")?["monmap"]?["mons"]?.AsArray() ?? []
        where (string?)each?["name"] == monitor.Id
        from address in each!["public_addrs"]?["addrvec"]?.AsArray() ?? []
        select (string?)address?["addr"]);

    // The nonce 0 would stand for every client and daemon of the host, including those of its next boot.
    private static bool HasNonce(string address) =>
        address.Split('/') is [var socket, var nonce] && IPEndPoint.TryParse(socket, out _)
        && uint.TryParse(nonce, out var number) && number != 0;

    // Newer versions put the protocol before an address, such as "v1:" or "(3)".
    private static string Bare(string address) =>
        address.Split(':', 2) is ["v1" or "v2" or "any", var rest] ? rest : address[(address.IndexOf(')') + 1)..];

    private static IEnumerable<string> Read(string directory, string file) => Directory.Exists(directory)
        ? Directory.EnumerateDirectories(directory).Select(each => HintFile.Read(Path.Combine(each, file)))
        : [];

    private IEnumerable<string> MappedImages() =>
        Read($"{sys}/bus/rbd/devices", "client_addr").Select(address => address.Trim());

    // The first line is "instance: client.4305 (3)10.0.0.1:0/2345".
    private IEnumerable<string> KernelMounts() =>
        Read($"{sys}/kernel/debug/ceph", "status").Select(status => Bare(status.Split('\n')[0].Split(' ')[^1]));

    private IEnumerable<string> FuseMounts(StorageDefinition storage) =>
        from socket in Sockets()
        where socket.Type == "client"
        let status = socket.Query("status")
        where (string?)status?["metadata"]?["mount_point"] is { } point && Mounts.Contains(point, storage.Path)
        select Bare((string?)status!["addr_str"] ?? "");
}
