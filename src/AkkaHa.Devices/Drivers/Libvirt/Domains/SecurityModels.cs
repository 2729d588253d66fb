using System.Xml.Linq;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>
/// libvirt's security drivers, such as AppArmor and SELinux. A host refuses a domain with a label of a driver that it
/// lacks. Each start adds the label of the host's driver to the running domain, and a migration takes it along.
/// </summary>
internal static class SecurityModels
{
    /// <summary>The drivers that the labels of a domain and its devices need; null if there are none.</summary>
    public static IReadOnlyList<string>? NamedBy(XElement domain)
    {
        var labels = domain.Elements("seclabel").Concat(domain.Devices().Descendants("seclabel"));
        List<string> models = [.. labels.Select(label => label.Get("model")).OfType<string>().Except(["none"])];
        return models.Count == 0 ? null : models;
    }

    /// <summary>A needed driver that the output of <c>virsh capabilities</c> lacks; null if there is none.</summary>
    public static string? MissingOn(string capabilities, IEnumerable<string> needed)
    {
        var offered = DomainElements.Parse(capabilities).Elements("host").Elements("secmodel").Elements("model");
        return needed.Except(offered.Select(model => model.Value)).FirstOrDefault();
    }
}
