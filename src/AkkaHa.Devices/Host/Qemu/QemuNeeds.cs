using System.Text.Json;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Host.Hypervisors;

namespace AkkaHa.Devices.Host.Qemu;

/// <summary>What a command line needs of the installed QEMU, and the files that it reads besides its disks.</summary>
internal sealed record QemuNeeds(
    IReadOnlyList<string> Devices, IReadOnlyList<string> Protocols, IReadOnlyList<NeededPath> Paths, bool HasSpice)
{
    private static readonly HashSet<string> _optionalProtocols =
        ["rbd", "iscsi", "iser", "gluster", "nfs", "ssh", "http", "https", "ftp", "ftps"];

    public string? Machine { get; init; }

    /// <summary>Whether it is a block driver that QEMU can be built or installed without.</summary>
    public static bool IsOptionalProtocol(string driver) => _optionalProtocols.Contains(driver);

    public static QemuNeeds Of(IReadOnlyList<string> arguments)
    {
        var options = QemuOptions.Of(arguments).ToLookup(option => option.Name, option => Properties(option.Value));
        IEnumerable<NeededPath> Files(string option, string key) =>
            options[option].Select(each => new NeededPath($"-{option}", each.GetValueOrDefault(key)));

        NeededPath[] paths =
        [
            .. Files("bios", ""), .. Files("acpitable", "file"), .. Files("smbios", "file"),
            .. Files("fw_cfg", "file"), .. Files("device", "romfile"),
            .. from node in options["blockdev"]
               where node.GetValueOrDefault("node-name") == "libvirt-pflash0-storage"
               select new NeededPath("the firmware", node.GetValueOrDefault("filename"), Remedy: "install it"),
            .. options["object"].SelectMany(Certificates),
        ];
        return new(
            [.. options["device"].Select(each => Kind(each, "driver")).OfType<string>()],
            [.. options["blockdev"].Select(each => Kind(each, "driver")).OfType<string>().Where(IsOptionalProtocol)],
            [.. paths.Where(needed => needed.Path is not null)],
            options.Contains("spice"));
    }

    private static IEnumerable<NeededPath> Certificates(Dictionary<string, string> credentials)
    {
        if (Kind(credentials, "qom-type") != "tls-creds-x509" || !credentials.TryGetValue("dir", out var directory))
            return [];
        string[] files = credentials.GetValueOrDefault("endpoint") == "server"
            ? ["ca-cert.pem", "server-cert.pem", "server-key.pem"]
            : ["ca-cert.pem"];
        return files.Select(file => new NeededPath("TLS", $"{directory}/{file}", Remedy: "install the certificates"));
    }

    private static string? Kind(Dictionary<string, string> properties, string key) =>
        properties.GetValueOrDefault(key) ?? properties.GetValueOrDefault("");

    /// <summary>The properties in a value of either syntax. The first part without a key has the empty one.</summary>
    public static Dictionary<string, string> Properties(string value)
    {
        Dictionary<string, string> properties = [];
        if (!value.StartsWith('{'))
        {
            foreach (var part in QemuOptions.Parts(value).Select(each => each.Split('=', 2)))
                properties.TryAdd(part.Length == 2 ? part[0] : "", part[^1]);
            return properties;
        }

        try
        {
            using var json = JsonDocument.Parse(value);
            foreach (var property in json.RootElement.EnumerateObject())
                properties[property.Name] = property.Value.ToString();
        }
        catch (JsonException)
        {
            // QEMU's dialect allows more, such as single quotes.
        }

        return properties;
    }
}
