using System.Xml.Linq;
using AkkaHa.Devices.Hypervisors.Libvirt.Domains;

namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <summary>Turns the description of a domain that runs into that of its copy on another node.</summary>
internal static class ArrivingDomain
{
    private static readonly XNamespace Qemu = "http://libvirt.org/schemas/domain/qemu/1.0";

    /// <summary>The copy has the token of its migration, and the node's own name and serial log; all that the guest's memory knows of stays as it is.</summary>
    /// <param name="xml">What <c>virsh dumpxml --migratable</c> says.</param>
    /// <param name="target">Where the copy is to live.</param>
    public static string Of(string xml, LibvirtDestination target)
    {
        if (target.KeepsDomain)
            return DomainMarker.WithToken(DomainElements.Parse(xml), target.Token);
        var domain = XElement.Parse(xml);
        var command = domain.Element(Qemu + "commandline");
        if (command is null)
            domain.Add(command = new XElement(Qemu + "commandline"));
        foreach (var argument in command.Elements(Qemu + "arg").Where(a => LibvirtProcess.IsNodeArgument(a.Attribute("value")?.Value)))
            argument.SetAttributeValue("value", LibvirtProcess.NodeArgument(new(target.Node)));
        command.Elements(Qemu + "env").Where(e => e.Attribute("name")?.Value == GuestToken.Variable).Remove();
        command.Add(new XElement(Qemu + "env", new XAttribute("name", GuestToken.Variable), new XAttribute("value", target.Token)));
        var log = domain.Element("name")?.Value + ".serial";
        foreach (var source in domain.Descendants("source").Where(s => Path.GetFileName(s.Attribute("path")?.Value) == log))
            source.SetAttributeValue("path", Path.Combine(target.RunDirectory, log));
        return domain.ToString();
    }
}
