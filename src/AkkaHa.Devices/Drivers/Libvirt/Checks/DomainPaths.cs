using System.Xml.Linq;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Host.Hypervisors;

namespace AkkaHa.Devices.Drivers.Libvirt.Checks;

/// <summary>Lists the paths that a domain needs besides its disks. libvirt opens them only in a real start.</summary>
internal static class DomainPaths
{
    private const string StartService = "start the service that provides it";
    private const string AddDevice = "load its driver, or change the element";

    private static readonly string[] _programDirectories =
        ["/usr/bin", "/usr/sbin", "/usr/local/bin", "/usr/local/sbin", "/bin", "/sbin"];

    /// <summary>The files and programs that are part of the host's installation.</summary>
    public static IEnumerable<NeededPath> Installed(XElement domain) =>
    [
        .. from file in domain.Elements("os").Descendants()
           where file.Name.LocalName is "loader" or "kernel" or "initrd" or "dtb" or "shim" or "table"
           select Of(file, file.Value),
        .. domain.Elements("sysinfo").Elements("entry").Select(entry => Of(entry.Parent!, entry.Get("file"))),
        .. domain.Devices("filesystem").Select(export => Of(export, export.Get("source", "dir"))),
        .. domain.Devices().Elements("rom").Select(rom => Of(rom, rom.Get("file"))),
        .. from program in domain.Devices("filesystem").Elements("binary")
               .Concat(domain.Devices("interface").Elements("script"))
           select Of(program, program.Get("path"), PathNeed.Program, "install it, and make it executable"),
        .. Helpers(domain),
    ];

    /// <summary>What libvirt needs to create UEFI variables that neither the host nor the cluster has yet.</summary>
    public static IEnumerable<NeededPath> Variables(XElement domain, IEnumerable<string> replicated) =>
        from nvram in domain.Elements("os").Elements().Where(each => each.Name.LocalName is "nvram" or "varstore")
        let path = nvram.Get("source", "file") ?? nvram.Get("path") ?? nvram.Value.Trim()
        where path.Length > 0 && !replicated.Contains(path)
        from needed in (NeededPath[])[Of(nvram, nvram.Get("template")) with { Unless = [path] }, Parent(nvram, path)]
        select needed;

    /// <summary>The directories, sockets and devices, which a hook may also create at the start.</summary>
    public static IEnumerable<NeededPath> Volatile(XElement domain, bool changesOwners) =>
    [
        .. CharacterDevices(domain).SelectMany(each => OfCharacterDevice(each.Device, each.Backend, changesOwners)),
        .. domain.Devices().SelectMany(device => OfDevice(device, isKvm: domain.Get("type") == "kvm")),
        // The device may be one of the domain's volumes, which is activated only for a start.
        .. from path in domain.Elements("blkiotune").Elements("device").Elements("path")
           where !domain.Devices("disk").Any(disk => disk.Get("type") is "block" or "volume")
           select Node(domain.Element("blkiotune")!, path.Value),
    ];

    /// <summary>The character devices, each with the element that has its type and source.</summary>
    public static IEnumerable<(XElement Device, XElement Backend)> CharacterDevices(XElement domain) =>
        from device in domain.Devices()
        let backend = device.Name.LocalName switch
        {
            // libvirt repeats the first serial port as a console.
            "console" when device.Get("target", "type") == "serial" => null,
            "serial" or "console" or "parallel" or "channel" or "redirdev" or "smartcard" => device,
            "rng" => device.Element("backend"),
            _ => null,
        }
        where backend is not null
        select (device, backend);

    private static IEnumerable<NeededPath> OfCharacterDevice(XElement device, XElement backend, bool changesOwners)
    {
        var path = backend.Get("source", "path");
        yield return Parent(device, backend.Get("log", "file"));
        yield return backend.Get("type") switch
        {
            "file" => Parent(device, path),
            "dev" => Node(device, path),
            "pipe" => Of(device, path, remedy: "mkfifo") with { Unless = [$"{path}.in"] },
            // QEMU may wait for the socket, but libvirt fails before that, when it changes the socket's owner.
            "unix" when changesOwners && backend.Get("source", "mode") == "connect" && !HasLabel(device) =>
                Of(device, path, remedy: StartService),
            "unix" => Socket(device, backend.Element("source")),
            _ => Of(device, null),
        };
    }

    private static bool HasLabel(XElement device) =>
        device.Descendants("seclabel").Concat(device.Ancestors().Elements("seclabel")).Any();

    private static NeededPath[] OfDevice(XElement device, bool isKvm) => ($"{device.Name}", device.Get("type")) switch
    {
        ("rng", _) when device.Get("backend", "model") == "random" => [Node(device, device.Element("backend")!.Value)],
        ("input", _) => [Node(device, device.Get("source", "evdev") ?? device.Get("source", "dev"))],
        ("vsock", _) => [Of(device, "/dev/vhost-vsock", remedy: "modprobe vhost_vsock")],
        ("video", _) => [Node(device, device.Element("model").Get("acceleration", "rendernode"))],
        ("graphics", _) =>
        [
            Parent(device, device.Get("listen", "socket") ?? device.Get("socket")),
            Node(device, device.Get("gl", "enable") == "no" ? null : device.Get("gl", "rendernode")),
        ],
        ("memory", _) => [Parent(device, device.Element("source")?.Element("path")?.Value)],
        ("filesystem", _) => [Of(device, device.Get("source", "socket"), remedy: StartService)],
        ("interface" or "disk", "vhostuser") when device.Get("backend", "type") != "passt" =>
            [Socket(device, device.Element("source"))],
        ("interface", "vdpa") => [Node(device, device.Get("source", "dev"))],
        ("interface", "user" or "vhostuser") => [Parent(device, device.Get("backend", "logFile"))],
        ("interface", "bridge" or "network" or "ethernet" or "direct") =>
        [
            Node(device, device.Get("type") is "bridge" or "ethernet" ? device.Get("backend", "tap") : null),
            // libvirt does without vhost unless the domain asks for it.
            Of(
                device,
                isKvm && device.Get("driver", "name") == "vhost"
                    ? device.Get("backend", "vhost") ?? "/dev/vhost-net"
                    : null,
                remedy: "modprobe vhost_net"),
        ],
        ("disk", _) =>
        [
            .. device.Descendants("host").Select(server => Of(device, server.Get("socket"), remedy: StartService)),
            .. from helper in device.Descendants("reservations")
               where helper.Get("managed") == "no"
               select Socket(device, helper.Element("source")),
        ],
        _ => [],
    };

    private static IEnumerable<NeededPath> Helpers(XElement domain)
    {
        if (domain.Get("vcpu", "placement") == "auto")
            yield return Helper("<vcpu placement='auto'>", "numad", "numad");
        foreach (var nic in domain.Devices("interface"))
        {
            if (nic.Get("backend", "type") == "passt")
                yield return Helper("<interface>", "passt", "passt");
            if (nic.Get("virtualport", "type") == "openvswitch")
                yield return Helper("<virtualport>", "ovs-vsctl", "openvswitch-switch");
        }

        static NeededPath Helper(string user, string program, string package) =>
            new(user, $"/usr/bin/{program}", Remedy: $"install {package}")
            {
                Unless = [.. _programDirectories.Select(directory => $"{directory}/{program}")],
            };
    }

    private static NeededPath Socket(XElement device, XElement? source) =>
        source.Get("mode") is "bind" or "server" ? Parent(device, source.Get("path"))
        : Of(device, source.Get("reconnect", "enabled") == "yes" ? null : source.Get("path"), remedy: StartService);

    // libvirt creates the directory of each run, such as domain-3-web, itself.
    private static NeededPath Parent(XElement user, string? file) => Of(
        user,
        file?.Contains("/libvirt/qemu/domain-", StringComparison.Ordinal) == false
            && !file.Contains("/libvirt/qemu/channel/", StringComparison.Ordinal)
            ? Path.GetDirectoryName(file)
            : null,
        remedy: "create the directory");

    private static NeededPath Node(XElement user, string? path) => Of(user, path, remedy: AddDevice);

    private static NeededPath Of(
        XElement user, string? path, PathNeed need = PathNeed.Exists, string remedy = NeededPath.Copy) =>
        new($"<{user.Name}>", path, need, remedy);
}
