using System.Globalization;
using System.Xml.Linq;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Drivers.Libvirt.Checks;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>Lists what a domain keeps from the other guests of its host.</summary>
internal static class DomainClaims
{
    private const string DefaultListen = "127.0.0.1";

    // libvirt takes a name with such a prefix for one of its own, and chooses a free one.
    private static readonly string[] _generatedNames = ["vnet", "macvtap", "macvlan"];

    public static ClaimSet Of(XElement domain, long defaultPageKib) => ClaimSet.Of(
    [
        .. from listener in Listeners(domain, _ => null)
           where listener is { Address: not null, Port: > 0 }
           select Claim.Port(listener.Port, listener.Address),
        .. from listener in Listeners(domain, _ => null)
           where listener is { Device.Name.LocalName: "graphics", Port: > 0 }
           select Claim.Display(listener.Port),
        .. TapNames(domain, includesUnmanaged: true).Select(Claim.Interface),
        .. HostDevices.PciAddresses(domain).Select(Claim.Pci),
        .. domain.Devices("hostdev").Where(device => !HostDevices.IsOptional(device)).Select(HostDevices.UsbModel)
            .OfType<string>().Select(Claim.Usb),
        .. DomainPaths.CharacterDevices(domain).Select(each => OfCharacterDevice(each.Backend)),
        .. domain.Devices().Select(OfDevice),
        .. HostResources.Pages(domain, defaultPageKib).Select(pages => Claim.HugePages(pages.SizeKib, pages.Count)),
        .. QemuClaims.Of(
            domain.Elements().Where(each => each.Name.LocalName == "commandline").Elements()
                .Where(each => each.Name.LocalName == "arg").Select(argument => argument.Get("value") ?? "")).All,
    ]);

    /// <summary>The names that a domain gives its tap devices.</summary>
    public static IEnumerable<string> TapNames(XElement domain, bool includesUnmanaged) =>
        from nic in domain.Devices("interface")
        where nic.Get("type") is "bridge" or "network" or "ethernet" or "direct"
        let name = nic.Get("target", "dev")
        where name is not null && (nic.Get("target", "managed") == "no"
            ? includesUnmanaged
            : !_generatedNames.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal)))
        select name;

    /// <summary>The TCP listeners. An unknown address is null, and a port that libvirt chooses is 0.</summary>
    /// <param name="domain">The domain.</param>
    /// <param name="setting">Reads a value of <c>qemu.conf</c>.</param>
    public static IEnumerable<(XElement Device, string? Address, int Port)> Listeners(
        XElement domain, Func<string, string?> setting)
    {
        foreach (var graphics in domain.Devices("graphics").Where(each => each.Get("type") is "vnc" or "spice"))
        {
            var (address, isFixed) = (AddressOf(graphics, setting), graphics.Get("autoport") != "yes");
            yield return (graphics, address, isFixed ? Port(graphics.Get("port")) : 0);
            var second = graphics.Get("websocket") ?? (isFixed ? graphics.Get("tlsPort") : null);
            yield return (graphics, address, Port(second));
        }

        foreach (var (device, backend) in DomainPaths.CharacterDevices(domain))
        {
            if (backend.Get("type") == "tcp" && backend.Get("source", "mode") == "bind")
                yield return (device, backend.Get("source", "host") ?? "", Port(backend.Get("source", "service")));
        }

        foreach (var nic in domain.Devices("interface"))
        {
            if (nic.Get("type") == "server")
                yield return (nic, nic.Get("source", "address") ?? "", Port(nic.Get("source", "port")));
        }
    }

    private static Claim? OfCharacterDevice(XElement backend) => backend.Get("type") switch
    {
        "dev" => Claim.Line(backend.Get("source", "path")),
        "unix" when backend.Get("source", "mode") == "bind" => Socket(backend.Get("source", "path")),
        _ => null,
    };

    private static Claim? OfDevice(XElement device) => (device.Name.LocalName, device.Get("type")) switch
    {
        ("vsock", _) when device.Get("cid", "auto") != "yes" && device.Get("cid", "address") is { } cid =>
            Claim.Vsock(cid),
        ("graphics", _) => Socket(device.Get("listen", "socket") ?? device.Get("socket")),
        ("input", _) when (device.Get("source", "evdev") ?? device.Get("source", "dev")) is { } path =>
            Claim.Device(path),
        ("interface", "vdpa") when device.Get("source", "dev") is { } path => Claim.Device(path),
        ("interface", "direct") when device.Get("source", "mode") == "passthrough"
            && device.Get("source", "dev") is { } link =>
            Claim.Interface(link),
        ("interface", "vhostuser") => Socket(device.Get("source", "path")),
        _ => null,
    };

    // libvirt's own paths differ from run to run.
    private static Claim? Socket(string? path) =>
        path?.Contains("/libvirt/qemu/", StringComparison.Ordinal) == false ? Claim.Socket(path) : null;

    private static string? AddressOf(XElement graphics, Func<string, string?> setting)
    {
        if (graphics.Get("listen", "type") is not (null or "address"))
            return null;
        var type = graphics.Get("type");
        return graphics.Get("listen", "address") ?? graphics.Get("listen")
            ?? (setting($"{type}_auto_unix_socket") == "1" ? null : setting($"{type}_listen") ?? DefaultListen);
    }

    private static int Port(string? text) =>
        ushort.TryParse(text, CultureInfo.InvariantCulture, out var port) ? port : 0;
}
