using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace AkkaHa.Devices.Inventory.Pacemaker;

internal enum ConstraintKind { Location, Colocation, Order, Ticket }

/// <summary>A constraint, or one that a group implies.</summary>
/// <param name="Id">Its id, or the group's.</param>
/// <param name="Kind">What it constrains.</param>
/// <param name="Members">What it names, the first to start first. Each is a primitive, or those of a group.</param>
internal sealed record CibConstraint(string Id, ConstraintKind Kind, IReadOnlyList<IReadOnlyList<CibResource>> Members)
{
    public int Score { get; init; }

    /// <summary>The nodes to which a location gives its score.</summary>
    public IReadOnlyList<string> Nodes { get; init; } = [];

    /// <summary>
    /// Whether these properties say all. Otherwise it depends on attributes, dates, roles or nested sets.
    /// </summary>
    public bool IsPlain { get; init; } = true;

    /// <summary>Whether a location keeps its resources off the nodes that no such location names.</summary>
    public bool IsExclusive { get; init; }

    public bool IsMandatory => Math.Abs(Score) == CibValues.Infinity;

    public IEnumerable<CibResource> Resources => Members.SelectMany(member => member);

    public static List<CibConstraint> AllOf(Cib cib) =>
    [
        .. cib.Section("constraints").Elements().Select(element => Read(cib, element)),
        .. cib.Resources.Where(resource => resource.Group is not null).GroupBy(resource => resource.Group!)
            .Where(group => group.Count() > 1).SelectMany(OfGroup),
    ];

    /// <summary>Whether a POSIX pattern matches. An invalid one matches nothing, as in Pacemaker.</summary>
    public static bool Matches(string pattern, string text)
    {
        var translated = pattern.Replace("[:digit:]", "0-9", StringComparison.Ordinal)
            .Replace("[:alpha:]", "A-Za-z", StringComparison.Ordinal)
            .Replace("[:alnum:]", "A-Za-z0-9", StringComparison.Ordinal);
        try
        {
            return Regex.IsMatch(text, translated, RegexOptions.None, TimeSpan.FromSeconds(1));
        }
        catch (Exception e) when (e is ArgumentException or RegexMatchTimeoutException)
        {
            return false;
        }
    }

    private static IEnumerable<CibConstraint> OfGroup(IGrouping<string, CibResource> group)
    {
        var meta = group.First().Meta;
        var order = new CibConstraint(group.Key, ConstraintKind.Order, [.. group.Select(member => new[] { member })])
        {
            Score = CibValues.Infinity,
        };
        if (meta.Flag("collocated") != false)
            yield return order with { Kind = ConstraintKind.Colocation };
        if (meta.Flag("ordered") != false)
            yield return order;
    }

    private static CibConstraint Read(Cib cib, XElement element)
    {
        var values = CibValues.OfAttributes(element);
        var sets = element.Elements("resource_set").Select(CibValues.OfAttributes).ToList();
        var ids = ((string[])["first", "then", "with-rsc", "rsc"]).Select(key => values[key]).OfType<string>()
            .Concat(element.Descendants("resource_ref").Select(CibValues.Id));
        var members = values["rsc-pattern"] is { } pattern
            ? [Matching(cib, pattern)]
            : ids.SelectMany(id => Named(cib, id)).ToList();
        var isChain = sets.Count <= 1 && sets.TrueForAll(set => set.Flag("sequential") != false);
        var constraint = new CibConstraint(CibValues.Id(element), ConstraintKind.Ticket, members)
        {
            Score = values.Score("score") ?? sets.FirstOrDefault()?.Score("score") ?? CibValues.Infinity,
        };
        return element.Name.LocalName switch
        {
            "rsc_location" => ReadLocation(cib, element, constraint with
            {
                Kind = ConstraintKind.Location,
                IsExclusive = values["resource-discovery"] == "exclusive",
            }),
            "rsc_colocation" => constraint with
            {
                Kind = ConstraintKind.Colocation,
                IsPlain = isChain && values["node-attribute"] is null or "#uname",
            },
            "rsc_order" => constraint with
            {
                Kind = ConstraintKind.Order,
                Score = values["kind"] is "Optional" or "Serialize" ? 0 : constraint.Score,
                IsPlain = isChain && values["kind"] != "Serialize"
                    && new[] { values["first-action"], values["then-action"], sets.FirstOrDefault()?["action"] }
                        .All(action => action is null or "start"),
            },
            _ => constraint with { IsPlain = false },
        };
    }

    private static CibConstraint ReadLocation(Cib cib, XElement element, CibConstraint location)
    {
        if ((string?)element.Attribute("node") is { } node)
            return location with { Nodes = [node] };
        var rules = element.Elements("rule").ToList();
        var test = rules is [var only] && only.Elements().ToList() is [var one] ? CibValues.OfAttributes(one) : null;
        if (test?["attribute"] != "#uname" || test["operation"] is not ("eq" or "ne")
            || CibValues.OfAttributes(rules[0]).Score("score") is not { } score)
            return location with { IsPlain = false };
        var names = cib.Nodes.Select(each => each.Name).Where(name =>
            name.Equals(test["value"], StringComparison.OrdinalIgnoreCase) == (test["operation"] == "eq"));
        return location with { Score = score, Nodes = [.. names] };
    }

    private static List<CibResource> Matching(Cib cib, string pattern) =>
    [
        .. cib.Resources.Where(resource => Matches(pattern.TrimStart('!'), resource.TopId) != pattern.StartsWith('!')),
    ];

    // A tag or a template stands for several resources, and a group for one.
    private static IEnumerable<List<CibResource>> Named(Cib cib, string id) =>
        from name in cib.Section("tags").Elements("tag").Where(tag => CibValues.Id(tag) == id).Elements("obj_ref")
            .Select(CibValues.Id).DefaultIfEmpty(id)
        from member in cib.Resources.Where(resource => resource.Aliases.Contains(name))
            .GroupBy(resource => resource.TopId)
        select member.ToList();
}
