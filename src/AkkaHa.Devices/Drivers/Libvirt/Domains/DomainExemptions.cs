using System.Xml.Linq;
using AkkaHa.Devices.Host.Hypervisors;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>Recognizes the running domains that automatic protection leaves alone.</summary>
internal static class DomainExemptions
{
    private const string OptOutUri = "urn:akkaha:no-ha";

    public static Exemption? Of(XElement persistent, XElement live, bool isPersistent, bool isRunning)
    {
        if (HasOptedOut(persistent) || HasOptedOut(live))
            return new("Its metadata opts out.");
        // virt-install and virt-manager run an installer with this action, and start the guest again afterwards.
        if (live.Element("on_reboot")?.Value == "destroy")
            return Exemption.Installer("a reboot ends it.");
        if (BootsFromCd(live))
            return Exemption.Installer("it boots from a CD. Eject that.");
        // Tools such as libguestfs create transient domains.
        return !isPersistent ? new("It is transient.")
            : isRunning ? null
            : new("It is paused, as during a clone or a restore.");
    }

    private static bool HasOptedOut(XElement domain) =>
        domain.Elements("metadata").Elements().Any(element => element.Name.NamespaceName == OptOutUri);

    private static bool BootsFromCd(XElement domain) => domain.Devices("disk").Any(disk =>
        disk.Get("device") == "cdrom" && (disk.SourcePath() ?? disk.Get("source", "volume")) is not null
        && (disk.Get("boot", "order") == "1" || domain.Element("os").Get("boot", "dev") == "cdrom"));
}
