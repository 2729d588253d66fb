using System.Globalization;
using System.Text.RegularExpressions;

namespace AkkaHa.Core.Model.Disks;

/// <summary>Parses disk names as QEMU's block drivers do, and the device links that Linux creates.</summary>
internal static partial class DiskNames
{
    private const int NbdPort = 10809;
    private const int SshPort = 22;

    /// <summary>
    /// The disks that a name stands for: one, unless it is a QEMU option tree. A relative path is relative to
    /// <paramref name="storage"/>.
    /// </summary>
    public static IEnumerable<DiskIdentity> Read(string storage, string name)
    {
        var end = name.IndexOfAny([':', '/']);
        if (end <= 0 || name[end] != ':')
            return [File(storage, name)];
        var (driver, rest) = (name[..end].ToLowerInvariant(), name[(end + 1)..]);
        return driver switch
        {
            "json" => BlockOptions.Read(storage, rest),
            "file" or "host_device" => [File(storage, rest)],
            "rbd" => [OfRbd(RbdName.Parse(rest))],
            _ when Url().Match(name) is { Success: true } url => [OfUrl(driver, url, name)],
            "nbd" => [NbdName(rest)],
            _ => [new DiskIdentity(name, [])],
        };
    }

    public static DiskIdentity Nbd(string host, string port, string export)
    {
        var number = int.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out var given) && given > 0
            ? given
            : NbdPort;
        return new DiskIdentity(
            string.Create(CultureInfo.InvariantCulture, $"nbd:{number}/{export.TrimStart('/')}"),
            [DiskIdentity.Server(host)]);
    }

    public static DiskIdentity NbdSocket(string socket, string export) =>
        new($"nbd:{Normalize(socket)}/{export.TrimStart('/')}", []) { Socket = (socket, export) };

    public static DiskIdentity Rbd(string pool, string space, string image, string monitors) => new(
        $"rbd:{(pool.Length == 0 ? RbdName.DefaultPool : pool)}/{space}/{image}",
        [.. Monitor().Matches(monitors).Select(m => DiskIdentity.Server(m.Groups["host"].Value))]);

    /// <summary>An iSCSI LUN. Target names are globally unique, so the portal does not matter.</summary>
    public static DiskIdentity Iscsi(string target, string unit) =>
        new($"iscsi:{target.ToLowerInvariant()}/{(unit.TrimStart('0') is { Length: > 0 } number ? number : "0")}", []);

    /// <summary>A file on a Gluster volume. All of the volume's servers provide it.</summary>
    public static DiskIdentity Gluster(string volume, string path) => new($"gluster:{volume}/{Normalize(path)}", []);

    public static DiskIdentity Remote(string driver, string host, string path) =>
        new($"{driver}:{Normalize(path)}", [DiskIdentity.Server(host)]);

    public static DiskIdentity File(string storage, string path)
    {
        var isAbsolute = path.StartsWith('/');
        var clean = Normalize(path);
        var named = !isAbsolute ? new DiskIdentity($"./{storage}/{clean}", [])
            : !clean.StartsWith("dev/", StringComparison.Ordinal) ? new DiskIdentity("/" + clean, [])
            : Device(clean);
        return named with { Path = path };
    }

    private static DiskIdentity Device(string clean)
    {
        if (Mapped().Match(clean) is { Success: true } volume)
            return new DiskIdentity($"/dev/{UnescapeDashes(volume.Groups["group"].Value)}/{UnescapeDashes(volume.Groups["volume"].Value)}", []);
        if (RbdDevice().Match(clean) is { Success: true } image)
            return Rbd(image.Groups["pool"].Value, image.Groups["space"].Value, image.Groups["image"].Value, "");
        return IscsiDevice().Match(clean) is { Success: true } unit
            ? Iscsi(unit.Groups["target"].Value, unit.Groups["unit"].Value)
            : new DiskIdentity("/" + clean, []);
    }

    private static DiskIdentity OfUrl(string driver, Match url, string name)
    {
        var (host, port) = HostAndPort(url.Groups["server"].Value);
        var path = Uri.UnescapeDataString(url.Groups["path"].Value);
        var parts = path.Split('/', 2);
        return driver.Split('+')[0] switch
        {
            "nbd" when driver == "nbd+unix" => NbdSocket(
                Socket().Match(Uri.UnescapeDataString(url.Groups["query"].Value)).Groups["path"].Value, path),
            "nbd" => Nbd(host, port, path),
            "iscsi" or "iser" => Iscsi(parts[0], parts[^1]),
            "gluster" => Gluster(parts[0], parts[^1]),
            "nfs" => Remote("nfs", host, path),
            "ssh" => Remote(string.Create(CultureInfo.InvariantCulture, $"ssh:{(port.Length == 0 ? SshPort : port)}"), host, path),
            _ => new DiskIdentity(name, []),
        };
    }

    // HOST:PORT:exportname=NAME or unix:PATH:exportname=NAME
    private static DiskIdentity NbdName(string rest)
    {
        var parts = rest.Split(":exportname=", 2);
        var export = parts.Length > 1 ? parts[1] : "";
        if (parts[0].StartsWith("unix:", StringComparison.Ordinal))
            return NbdSocket(parts[0]["unix:".Length..], export);
        var (host, port) = HostAndPort(parts[0].Split(',')[0]);
        return Nbd(host, port, export);
    }

    private static DiskIdentity OfRbd(RbdName name)
    {
        // A snapshot is read-only, so it is a different disk from its image.
        var snapshot = name.Snapshot.Length > 0 ? "@" + name.Snapshot : "";
        return Rbd(name.Pool, name.Namespace, name.Image + snapshot, string.Join(';', name.Values("mon_host"))) with
        {
            IsBelow = snapshot.Length > 0,
        };
    }

    private static (string Host, string Port) HostAndPort(string server)
    {
        var address = server[(server.LastIndexOf('@') + 1)..];
        var colon = address.LastIndexOf(':');
        return colon > address.LastIndexOf(']') ? (address[..colon], address[(colon + 1)..]) : (address, "");
    }

    private static string Normalize(string path)
    {
        // Fast path: most paths are normal already, and each new resource is compared with all others.
        var isNormal = !path.Contains("//", StringComparison.Ordinal) && !path.Contains("/.", StringComparison.Ordinal)
            && !path.StartsWith('.');
        if (isNormal)
            return path.Trim('/');
        var parts = new List<string>();
        foreach (var part in path.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            if (part == ".." && parts.Count > 0)
                parts.RemoveAt(parts.Count - 1);
            else if (part is not ("." or ".."))
                parts.Add(part);
        }

        return string.Join('/', parts);
    }

    // The device mapper doubles dashes within names, to distinguish them from the separator.
    private static string UnescapeDashes(string mapped) => mapped.Replace("--", "-", StringComparison.Ordinal);

    [GeneratedRegex(
        @"\A[^:/]+://(?<server>[^/?#]*)/?(?<path>[^?#]*)(\?(?<query>[^#]*))?",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Url();

    [GeneratedRegex(@"(\A|&)socket=(?<path>[^&]*)", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Socket();

    // 10.0.0.1:6789, ceph1, fd00::1, [fd00::1]:6789, [v2:10.0.0.1:3300/0,v1:10.0.0.1:6789/0]
    [GeneratedRegex(
        @"(\A|[,;\s\[]+)(v[12]:)?(?<host>\[[0-9a-fA-F:]+\]|([0-9a-fA-F]*:){2}[0-9a-fA-F:]*|[^\[\],;:/\s]+)"
        + @"(:[0-9]+)?(/[0-9]+)?\]?",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Monitor();

    [GeneratedRegex(
        @"\Adev/mapper/(?<group>([^-]|--)+)-(?<volume>([^-]|--)+)\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Mapped();

    [GeneratedRegex(
        @"\Adev/(rbd|rbd-pve/[^/]+)/(?<pool>[^/]+)/((?<space>[^/]+)/)?(?<image>[^/]+)\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex RbdDevice();

    [GeneratedRegex(
        @"\Adev/disk/by-path/.*-iscsi-(?<target>.+)-lun-(?<unit>[0-9]+)\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex IscsiDevice();
}
