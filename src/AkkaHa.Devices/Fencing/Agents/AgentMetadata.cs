using System.Xml;
using System.Xml.Linq;

namespace AkkaHa.Devices.Fencing.Agents;

/// <summary>A parameter that a fence agent knows.</summary>
/// <param name="Name">Its name.</param>
/// <param name="IsRequired">Whether the agent cannot work without it.</param>
/// <param name="Obsoletes">The older name it replaces, if any.</param>
internal sealed record AgentParameter(string Name, bool IsRequired, string? Obsoletes);

/// <summary>What a fence agent says of itself (<c>action=metadata</c>).</summary>
/// <param name="Parameters">By name.</param>
/// <param name="Actions">The actions it knows.</param>
internal sealed record AgentMetadata(IReadOnlyDictionary<string, AgentParameter> Parameters, IReadOnlySet<string> Actions)
{
    /// <summary>The parameter that names the outlet, if the agent has one.</summary>
    public AgentParameter? Plug => Parameters.GetValueOrDefault("plug") ?? Parameters.GetValueOrDefault("port");

    /// <summary>Whether it cuts nodes from a fabric, such as a storage network, and leaves their power alone.</summary>
    public bool IsForFabric { get; init; }

    /// <summary>The name of a parameter as metadata writes it. Agents also take it with hyphens, as their help does.</summary>
    internal static string NameOf(string parameter) => parameter.Trim().Replace('-', '_');

    /// <summary>Reads the agent's XML.</summary>
    /// <exception cref="FormatException">The text is no agent metadata.</exception>
    public static AgentMetadata Parse(string xml)
    {
        try
        {
            var root = XDocument.Parse(xml).Root;
            if (root?.Name.LocalName != "resource-agent")
                throw new FormatException("the metadata has no resource-agent element");
            var parameters = root.Descendants("parameter")
                .Select(element => new AgentParameter(
                    (string?)element.Attribute("name") ?? "",
                    (string?)element.Attribute("required") == "1" && (string?)element.Attribute("deprecated") != "1",
                    (string?)element.Attribute("obsoletes")))
                .DistinctBy(parameter => parameter.Name)
                .ToDictionary(parameter => parameter.Name, StringComparer.Ordinal);
            return new AgentMetadata(parameters, root.Descendants("action").Select(action => (string?)action.Attribute("name") ?? "").ToHashSet(StringComparer.Ordinal))
            {
                // What is cut from a fabric has to be let in again by itself; fence agents say so of no other kind.
                IsForFabric = root.Descendants("action").Any(action => (string?)action.Attribute("name") == "on" && (string?)action.Attribute("automatic") == "1"),
            };
        }
        catch (XmlException e)
        {
            throw new FormatException($"the metadata is not valid XML: {e.Message}", e);
        }
    }

    /// <summary>What is wrong with a device's parameters, one sentence each.</summary>
    /// <param name="given">The names of the parameters that are configured, secrets included.</param>
    public IReadOnlyList<string> Problems(IReadOnlyCollection<string> given)
    {
        var problems = new List<string>();
        given = [.. given.Select(name => Parameters.ContainsKey(NameOf(name)) ? NameOf(name) : name)];
        foreach (var unknown in given.Where(name => !Parameters.ContainsKey(name)).Order(StringComparer.Ordinal))
            problems.Add($"the agent has no parameter '{unknown}'");
        foreach (var missing in Parameters.Values.Where(parameter => parameter.IsRequired && parameter.Name is not ("action" or "plug" or "port")
            && !given.Contains(parameter.Name) && !(parameter.Obsoletes is { } old && given.Contains(old))))
            problems.Add($"the agent requires the parameter '{missing.Name}'");
        foreach (var action in ((string[])["off", "status"]).Where(action => !Actions.Contains(action)))
            problems.Add($"the agent does not support the action '{action}'");
        return problems;
    }
}
