using System.Xml;
using System.Xml.Linq;

namespace AkkaHa.Devices.Inventory.Pacemaker;

/// <summary>A cluster node, with its permanent and transient attributes.</summary>
internal sealed record CibNode(string Name, string Id, bool IsOnline, CibValues Attributes)
{
    public bool IsInStandby => Attributes.Flag("standby") == true;

    public bool IsInMaintenance => Attributes.Flag("maintenance") == true;

    public int Failures(CibResource resource) => CibValues.Sum(
        from name in Attributes.All.Keys
        where name.StartsWith($"fail-count-{resource.Id}#", StringComparison.Ordinal)
        select Attributes.Score(name) ?? 0);

    public bool HasFailedToStart(CibResource resource) =>
        Attributes.Score($"fail-count-{resource.Id}#start_0") == CibValues.Infinity;
}

/// <summary>Pacemaker's configuration and status. It contains the passwords of the fence devices.</summary>
internal sealed class Cib
{
    /// <summary>Has the configuration, but no status.</summary>
    public const string File = "/var/lib/pacemaker/cib/cib.xml";

    public const string Query = "cibadmin --query";

    private Cib(XElement root)
    {
        Root = root;
        Options = CibValues.Of("cluster_property_set", Section("crm_config"));
        Resources = [.. Section("resources").Descendants("primitive").Select(element => new CibResource(element))];
        Nodes =
        [
            .. from node in Section("nodes").Elements("node")
               where (string?)node.Attribute("type") is null or "member" or "normal"
               select ReadNode(node) into node
               orderby node.Name
               select node,
        ];
    }

    public XElement Root { get; }

    public CibValues Options { get; }

    public IReadOnlyList<CibResource> Resources { get; }

    public IReadOnlyList<CibNode> Nodes { get; }

    public IEnumerable<CibResource> Guests => Resources.Where(resource => resource.IsGuest);

    public bool HasQuorum => CibValues.OfAttributes(Root).Flag("have-quorum") == true;

    public bool IsInMaintenance => Options.Flag("maintenance-mode") == true;

    /// <summary>Whether a resource may run on a node that none of its locations names.</summary>
    public bool IsSymmetric => Options.Flag("symmetric-cluster") != false;

    /// <exception cref="FormatException">The text is no CIB. The message does not quote it.</exception>
    public static Cib Parse(string xml)
    {
        try
        {
            return XDocument.Parse(xml).Root is { Name.LocalName: "cib" } root
                && root.Element("configuration") is not null
                ? new(root)
                : throw new FormatException("Pacemaker's CIB has no configuration. See: cibadmin --query");
        }
        catch (XmlException)
        {
            throw new FormatException("Pacemaker's CIB is not valid XML. See: cibadmin --query");
        }
    }

    public XElement Section(string name) => Root.Element("configuration")!.Element(name) ?? new(name);

    /// <summary>What the plain locations say of a node. A resource does not run where that is negative.</summary>
    public int ScoreOf(CibResource resource, CibNode node, IEnumerable<CibConstraint> constraints)
    {
        var locations = constraints
            .Where(each => each.Kind == ConstraintKind.Location && each.Resources.Contains(resource))
            .ToList();
        var exclusive = locations.FindAll(each => each.IsExclusive);
        if (exclusive.Count > 0 && exclusive.TrueForAll(each => each.IsPlain && !each.Nodes.Contains(node.Name)))
            return -CibValues.Infinity;
        var scores = locations.Where(each => each.Nodes.Contains(node.Name)).Select(each => each.Score).ToList();
        var mayBeAllowedByRule = locations.Exists(each => !each.IsPlain);
        return scores.Count > 0 || IsSymmetric || mayBeAllowedByRule ? CibValues.Sum(scores) : -CibValues.Infinity;
    }

    /// <summary>The Pacemaker Remote host on which a resource runs; null if it runs on none.</summary>
    public string? RemoteHostOf(CibResource resource) => (
        from state in Root.Elements("status").Elements("node_state")
        where CibValues.OfAttributes(state).Flag("remote_node") == true
        from history in state.Descendants("lrm_resource")
        where CibValues.Id(history) == resource.Id
        let last = history.Elements("lrm_rsc_op").Select(CibValues.OfAttributes).MaxBy(op => op.Score("call-id"))
        where last?["operation"] is "start" or "monitor" or "migrate_from" && last["rc-code"] == "0"
        select (string?)state.Attribute("uname") ?? CibValues.Id(state)).FirstOrDefault();

    private CibNode ReadNode(XElement node)
    {
        var id = CibValues.Id(node);
        var state = Root.Elements("status").Elements("node_state").FirstOrDefault(each => CibValues.Id(each) == id);
        // Since Pacemaker 2.1.7, these hold the time since which they are true, or 0.
        bool Has(string key) => (string?)state?.Attribute(key) is not (null or "0" or "false" or "offline");
        var isOnline = Has("in_ccm") && Has("crmd") && (string?)state!.Attribute("join") == "member";
        var attributes = CibValues.Of("instance_attributes", state?.Element("transient_attributes"), node);
        return new((string?)node.Attribute("uname") ?? id, id, isOnline, attributes);
    }
}
