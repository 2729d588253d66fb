using System.Net;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace AkkaHa.Devices.Storage.Ceph;

/// <summary>A Ceph daemon that is up. <c>UpFrom</c> is the epoch in which an OSD came up.</summary>
internal sealed record CephDaemon(string Name, IPAddress? Host, long UpFrom = 0);

/// <summary>Commands to Ceph's monitors. They block, and fail with an <see cref="IOException"/>.</summary>
internal sealed class CephMonitors(CephConnection ceph)
{
    public const string OsdDown = "osd down";
    public const string MdsFail = "mds fail";
    public const string Blocklist = "osd blocklist";

    private const string NoSuchDaemon = "2147483646";

    public static string CapabilityFor(string? command) =>
        command == MdsFail ? "allow service mds rw" : $"allow command \"{command}\"";

    public List<CephDaemon> Osds() =>
    [
        .. from osd in Query("osd dump")["osds"]?.AsArray() ?? []
           where (int?)osd["up"] == 1
           select new CephDaemon($"{osd["osd"]}", HostOf((string?)osd["public_addr"]), (long?)osd["up_from"] ?? 0),
    ];

    /// <summary>The standby servers come first, so that none of them replaces a server of the same host.</summary>
    public List<CephDaemon> MetadataServers()
    {
        var map = Query("fs dump");
        var active = (map["filesystems"]?.AsArray() ?? [])
            .SelectMany(system => system?["mdsmap"]?["info"]?.AsObject() ?? [], (_, info) => info.Value);
        return
        [
            .. from server in (map["standbys"]?.AsArray() ?? []).Concat(active)
               select new CephDaemon($"{server["gid"]}", HostOf((string?)server["addr"])),
        ];
    }

    // Without definitely_dead, the new primaries would first wait for the old ones' read leases.
    public void MarkDown(IEnumerable<string> osds) => Run(new()
    {
        ["prefix"] = OsdDown,
        ["ids"] = new JsonArray([.. osds.Select(id => JsonValue.Create(id))]),
        ["definitely_dead"] = true,
    });

    public void Fail(string gid) => Run(new() { ["prefix"] = MdsFail, ["role_or_gid"] = gid });

    public void Block(string address) =>
        Run(new() { ["prefix"] = Blocklist, ["blocklistop"] = "add", ["addr"] = address });

    /// <summary>
    /// Whether the user may give a command. It names something that cannot exist, and changes nothing.
    /// </summary>
    public bool Allow(string command)
    {
        try
        {
            if (command == OsdDown)
                MarkDown([NoSuchDaemon]);
            else if (command == MdsFail)
                RemoveNoServer();
            else
                Block("no-such-client/1");
            return true;
        }
        catch (IOException e) when (e.HResult != -LibCeph.TimedOut)
        {
            return e.HResult is not (-LibCeph.AccessDenied or -LibCeph.NotPermitted);
        }
    }

    public string Run(JsonObject command)
    {
        var result = LibCeph.MonitorCommand(
            ceph.Cluster, [command.ToJsonString()], 1, 0, 0, out var output, out var length, 0, 0);
        var text = output == 0 ? "" : Marshal.PtrToStringUTF8(output, (int)length);
        LibCeph.FreeBuffer(output);
        var name = (string?)command["prefix"];
        ceph.Check(result, $"run '{name}'", $"the monitor capability '{CapabilityFor(name)}'");
        return text;
    }

    // Ceph checks the write access that 'mds fail' needs only for a server that exists. A grant of that command alone
    // therefore passes a trial of it, but not a trial of another command of the service. No server has the gid 0.
    private void RemoveNoServer() => Run(new() { ["prefix"] = "mds rm", ["gid"] = 0 });

    /// <summary>The host in IP:PORT/NONCE.</summary>
    private static IPAddress? HostOf(string? address) =>
        IPEndPoint.TryParse(address?.Split('/')[0] ?? "", out var endpoint) ? endpoint.Address : null;

    private JsonObject Query(string prefix)
    {
        try
        {
            return JsonNode.Parse(Run(new() { ["prefix"] = prefix, ["format"] = "json" })) as JsonObject ?? [];
        }
        catch (JsonException e)
        {
            throw new IOException($"Ceph's answer to '{prefix}' cannot be read: {e.Message}", e);
        }
    }
}
