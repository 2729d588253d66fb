using System.Xml.Linq;
using AkkaHa.Devices.Inventory.Pacemaker;

namespace AkkaHa.Cli.Tests.Commands.Pacemaker;

/// <summary>
/// Writes the CIB of the online nodes h1, h2 and so on. Values are given as <c>name=value|name=value</c>.
/// </summary>
internal sealed class CibBuilder
{
    public CibBuilder(int nodes = 3)
    {
        var numbers = Enumerable.Range(1, nodes).ToList();
        Root = XElement.Parse($"""
            <cib have-quorum="1"><configuration><crm_config/>
            <nodes>{string.Concat(numbers.Select(n => $"<node id='{n}' uname='h{n}'/>"))}</nodes>
            <resources/><constraints/><rsc_defaults/><op_defaults/><tags/><fencing-topology/></configuration>
            <status>{string.Concat(numbers.Select(n => $"<node_state id='{n}' in_ccm='17' crmd='17' join='member'/>"))}
            </status></cib>
            """);
    }

    public XElement Root { get; }

    public Cib Cib => Cib.Parse(ToString());

    public static string Set(string kind, string values) => values.Length == 0 ? "" : new XElement(
        kind,
        from pair in values.Split('|').Select(each => each.Split('=', 2))
        select new XElement("nvpair", new XAttribute("name", pair[0]), new XAttribute("value", pair[1]))).ToString();

    public static string Primitive(string id, string agent, string parameters = "", string meta = "")
    {
        var parts = agent.Split(':');
        return $"<primitive id='{id}' class='{parts[0]}' provider='{parts[^2]}' type='{parts[^1]}'>"
            + $"{Set("instance_attributes", parameters)}{Set("meta_attributes", meta)}</primitive>";
    }

    public static string Domain(string id, string meta = "", string parameters = "") =>
        Primitive(id, "ocf:heartbeat:VirtualDomain", $"config=/vm/{id}.xml|{parameters}".TrimEnd('|'), meta);

    public CibBuilder Add(string section, string xml)
    {
        Root.Descendants(section).First().Add(XElement.Parse($"<all>{xml}</all>").Elements());
        return this;
    }

    public CibBuilder Guests(params string[] ids) => Add("resources", string.Concat(ids.Select(id => Domain(id))));

    public CibBuilder Device(string id, string agent, string parameters, string meta = "") =>
        Add("resources", Primitive(id, $"stonith:{agent}", parameters, meta));

    public CibBuilder Bmcs() => Cib.Nodes.Aggregate(this, (_, node) => Device(
        $"bmc{node.Id}", "fence_ipmilan", $"ip=10.0.9.{node.Id}|password=hunter22|pcmk_host_list={node.Name}"));

    /// <summary>Outranks the options that were set before.</summary>
    public CibBuilder Options(string values)
    {
        Root.Descendants("crm_config").First().AddFirst(XElement.Parse(Set("cluster_property_set", values)));
        return this;
    }

    public CibBuilder Location(string resource, string node, string score) =>
        Add("constraints", $"<rsc_location id='{resource}-{node}' rsc='{resource}' node='{node}' score='{score}'/>");

    public CibBuilder Colocation(string resource, string with, string score) => Add(
        "constraints", $"<rsc_colocation id='{resource}-{with}' rsc='{resource}' with-rsc='{with}' score='{score}'/>");

    public CibBuilder Attributes(int node, string values)
    {
        State(node).Add(
            XElement.Parse($"<transient_attributes>{Set("instance_attributes", values)}</transient_attributes>"));
        return this;
    }

    public CibBuilder Offline(int node)
    {
        State(node).SetAttributeValue("crmd", "0");
        return this;
    }

    public override string ToString() => Root.ToString();

    private XElement State(int node) => Root.Descendants("node_state").ElementAt(node - 1);
}
