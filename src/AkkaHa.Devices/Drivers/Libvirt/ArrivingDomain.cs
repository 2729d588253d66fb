using System.Xml.Linq;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Inventory;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>Converts the XML of a running domain into the XML for its migration destination.</summary>
internal static class ArrivingDomain
{
    private static readonly XNamespace Qemu = "http://libvirt.org/schemas/domain/qemu/1.0";

    /// <summary>
    /// Takes the output of <c>virsh dumpxml --migratable</c>, and sets the migration's token and the destination's node
    /// name and serial log. Everything that the guest's memory depends on stays unchanged.
    /// </summary>
    public static string Of(string xml, LibvirtDestination target)
    {
        if (target.KeepsDomain)
            return DomainMarker.WithToken(DomainElements.Parse(xml), target.Token);
        var domain = XElement.Parse(xml);

        // A generated domain asks for no label, so it gets the destination's default, as it would at a start there.
        domain.Elements("seclabel").Remove();
        var command = domain.Element(Qemu + "commandline");
        if (command is null)
            domain.Add(command = new XElement(Qemu + "commandline"));
        var arguments = command.Elements(Qemu + "arg");
        foreach (var argument in arguments.Where(a => LibvirtProcess.IsNodeArgument(a.Attribute("value")?.Value)))
            argument.SetAttributeValue("value", LibvirtProcess.NodeArgument(new(target.Node)));
        command.Elements(Qemu + "env").Where(e => e.Attribute("name")?.Value == GuestToken.Variable).Remove();
        command.Add(new XElement(
            Qemu + "env", new XAttribute("name", GuestToken.Variable), new XAttribute("value", target.Token)));
        var log = domain.Element("name")?.Value + ".serial";
        foreach (var source in domain.Descendants("source").Where(s => Path.GetFileName(s.Attribute("path")?.Value) == log))
            source.SetAttributeValue("path", Path.Combine(target.RunDirectory, log));
        return domain.ToString();
    }
}
