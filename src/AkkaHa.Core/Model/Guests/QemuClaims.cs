using System.Globalization;
using System.Text.RegularExpressions;

namespace AkkaHa.Core.Model.Guests;

/// <summary>Finds the ports, sockets and devices of the host that QEMU's arguments take.</summary>
internal static partial class QemuClaims
{
    private const int FirstVncPort = 5900;

    public static ClaimSet Of(IEnumerable<string> arguments) =>
        ClaimSet.Of(QemuOptions.Of(arguments).SelectMany(option => OfOption(option.Name, option.Value)));

    private static IEnumerable<Claim?> OfOption(string option, string value)
    {
        // libvirt writes devices as JSON.
        var flat = value.StartsWith('{') ? value.Trim('{', '}').Replace("\":", "=", StringComparison.Ordinal) : null;
        var parts = QemuOptions.Parts(flat?.Replace("\"", "", StringComparison.Ordinal) ?? value).ToList();
        var keys = parts.Select(part => part.Split('=', 2))
            .ToLookup(pair => pair[0], pair => pair.ElementAtOrDefault(1) ?? "on");
        string? Key(string name) => keys[name].LastOrDefault();

        // With 'to', QEMU takes the first port of a range that is free.
        var isFixed = Key("to") is null;
        var listens = isFixed && Key("server") is "on" or "yes" or "true";
        return (option, Key("driver") ?? parts[0]) switch
        {
            ("device", "vfio-pci") => [Key("host") is { } address ? Claim.Pci(address) : null],
            ("device", "usb-host") => [Usb(Key("vendorid"), Key("productid"))],
            ("device", _) => [Key("guest-cid") is { } cid ? Claim.Vsock(cid) : null],
            ("vnc", var display) when isFixed && Key("reverse") is null => [Endpoint(display, FirstVncPort)],
            ("spice", _) => [Port(Key("port"), Key("addr")), Port(Key("tls-port"), Key("addr"))],
            ("chardev", "socket") when listens =>
                [Key("path") is { } path ? Claim.Socket(path) : Port(Key("port"), Key("host"))],
            ("chardev", "serial" or "parallel") => [Claim.Line(Key("path"))],
            ("serial" or "parallel" or "monitor" or "qmp" or "gdb", var backend) =>
                [listens || option == "gdb" ? Endpoint(backend) : Claim.Line(backend)],
            ("netdev" or "nic" or "net", _) =>
            [
                Key("ifname") is { } name ? Claim.Interface(name) : null,
                Key("listen") is { } endpoint ? Endpoint(endpoint) : null,
                .. keys["hostfwd"].Select(rule => Forward().Match(rule)).Where(rule => rule.Success)
                    .Select(rule => Endpoint(rule.Groups[1].Value)),
            ],
            _ => [],
        };
    }

    private static Claim? Endpoint(string text, int firstPort = 0) =>
        text.StartsWith("unix:", StringComparison.Ordinal) ? Claim.Socket(text["unix:".Length..])
        : HostAndPort().Match(text) is { Success: true } found
            ? Port(found.Groups[2].Value, found.Groups[1].Value.Trim('[', ']'), firstPort)
            : null;

    private static Claim? Port(string? number, string? address, int firstPort = 0) =>
        ushort.TryParse(number, CultureInfo.InvariantCulture, out var port) && port + firstPort > 0
            ? Claim.Port(port + firstPort, address)
            : null;

    private static Claim? Usb(string? vendor, string? product) =>
        vendor is ['0', 'x', .. var first] && product is ['0', 'x', .. var second]
            ? Claim.Usb($"{first.PadLeft(4, '0')}:{second.PadLeft(4, '0')}")
            : null;

    [GeneratedRegex(@"\A(?:tcp:|telnet:|websocket:)?(\[.*\]|[^:]*):([0-9]+)\z", RegexOptions.CultureInvariant)]
    private static partial Regex HostAndPort();

    [GeneratedRegex(@"\A(?:tcp)?:([^:]*:[0-9]+)-", RegexOptions.CultureInvariant)]
    private static partial Regex Forward();
}
