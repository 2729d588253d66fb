using System.Xml.Linq;

namespace AkkaHa.Devices.Inventory.Pacemaker;

/// <summary>A primitive resource, with what it inherits from its template, its parents and the defaults.</summary>
internal sealed class CibResource
{
    /// <summary>The meta attribute of a guest that Pacemaker has released to AkkaHa.</summary>
    public const string Mark = "akkaha";

    /// <summary>The id of the resource that has AkkaHa drain a host.</summary>
    public const string Drain = "akkaha-drain";

    private readonly XElement _element;
    private readonly XElement? _template;
    private readonly XElement _configuration;

    public CibResource(XElement element)
    {
        _element = element;
        _configuration = element.Ancestors("configuration").First();
        _template = _configuration.Elements("resources").Elements("template")
            .FirstOrDefault(template => CibValues.Id(template) == (string?)element.Attribute("template"));
        Agent = CibValues.OfAttributes(_template ?? element);
        Parameters = CibValues.Of("instance_attributes", [element, _template, .. Parents]);
        Meta = CibValues.Of(
            "meta_attributes", [element, _template, .. Parents, _configuration.Element("rsc_defaults")]);
    }

    public string Id => CibValues.Id(_element);

    /// <summary>The id of its outermost group or clone, or else its own.</summary>
    public string TopId => CibValues.Id(Parents.LastOrDefault(_element));

    public string Type => Agent["type"] ?? "";

    public CibValues Parameters { get; }

    public CibValues Meta { get; }

    /// <summary>The ids by which a constraint can mean it.</summary>
    public IEnumerable<string> Aliases =>
        Parents.Prepend(_element).Append(_template).OfType<XElement>().Select(CibValues.Id);

    public string? Group => _element.Parent is { Name.LocalName: "group" } group ? CibValues.Id(group) : null;

    public bool IsCloned => Parents.Any(parent => parent.Name != "group");

    public bool IsPromotable => Meta.Flag("promotable") == true || Parents.Any(parent => parent.Name == "master");

    public bool IsGuest => Type == "VirtualDomain";

    public bool IsFenceDevice => Agent["class"] == "stonith";

    /// <summary>Whether it only feeds a node attribute to the rules of other resources.</summary>
    public bool IsProbe => Agent["provider"] == "pacemaker" && Type == "ping";

    public bool IsDisabled => "stopped".Equals(Meta["target-role"], StringComparison.OrdinalIgnoreCase);

    public bool IsManaged => Meta.Flag("is-managed") != false && Meta.Flag("maintenance") != true;

    public bool IsReleased => Meta[Mark] is not null && !IsManaged;

    /// <summary>The id of the set of meta attributes that releases it.</summary>
    public string MarkId => $"{Id}-{Mark}";

    /// <summary>The file from which the agent creates the domain at each start.</summary>
    public string ConfigFile => Parameters["config"] ?? "";

    private CibValues Agent { get; }

    private IEnumerable<XElement> Parents => _element.Ancestors().TakeWhile(parent => parent.Name != "resources");

    /// <summary>The settings of an operation, such as <c>timeout</c>.</summary>
    public CibValues Operation(string name)
    {
        var own = new[] { _element, _template }.Elements("operations").Elements("op")
            .Where(operation => (string?)operation.Attribute("name") == name).Take(1).ToList();
        return new([
            .. own.SelectMany(operation => CibValues.OfAttributes(operation).All),
            .. CibValues.Of("meta_attributes", [.. own, _configuration.Element("op_defaults")]).All,
        ]);
    }

    /// <summary>The change of the CIB after which Pacemaker neither monitors, starts nor stops it.</summary>
    /// <remarks>A set of its own outranks the operator's, and deleting it restores them.</remarks>
    public XElement Release()
    {
        var id = MarkId;
        XElement Pair(string name, string value) => new(
            "nvpair", new XAttribute("id", $"{id}-{name}"),
            new XAttribute("name", name), new XAttribute("value", value));
        var change = new XElement(
            "meta_attributes", new XAttribute("id", id), new XAttribute("score", "INFINITY"),
            Pair(Mark, "true"), Pair("maintenance", "true"), Pair("is-managed", "false"));
        return Parents.Prepend(_element)
            .Aggregate(change, (inner, outer) => new XElement(outer.Name, outer.Attribute("id"), inner));
    }
}
