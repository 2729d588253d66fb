using System.Xml;
using System.Xml.Linq;

namespace AkkaHa.Devices.Fencing.Agents;

/// <summary>A parameter of a fence agent. <c>Obsoletes</c> is the older name that it replaces, if any.</summary>
internal sealed record AgentParameter(string Name, bool IsRequired, string? Obsoletes);

/// <summary>A fence agent's output for <c>action=metadata</c>: its parameters by name, and its actions.</summary>
internal sealed record AgentMetadata(IReadOnlyDictionary<string, AgentParameter> Parameters, IReadOnlySet<string> Actions)
{
    /// <summary>The parameter that names the outlet, if the agent has one.</summary>
    public AgentParameter? Plug => Parameters.GetValueOrDefault("plug") ?? Parameters.GetValueOrDefault("port");

    /// <summary>Whether the agent cuts nodes off from a fabric, such as a SAN, instead of switching power.</summary>
    public bool IsForFabric { get; init; }

    /// <summary>A parameter's name as the metadata spells it. Agents also accept hyphens, as in their help.</summary>
    internal static string NameOf(string parameter) => parameter.Trim().Replace('-', '_');

    /// <summary>Reads the agent's XML.</summary>
    /// <exception cref="FormatException">The text is not agent metadata.</exception>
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
            var actions = root.Descendants("action").Select(action => (string?)action.Attribute("name") ?? "");
            return new AgentMetadata(parameters, actions.ToHashSet(StringComparer.Ordinal))
            {
                // Only fabric agents mark "on" as automatic, because a node must be unfenced before it rejoins.
                IsForFabric = root.Descendants("action").Any(action =>
                    (string?)action.Attribute("name") == "on" && (string?)action.Attribute("automatic") == "1"),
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
        bool IsGiven(AgentParameter parameter) =>
            given.Contains(parameter.Name) || (parameter.Obsoletes is { } old && given.Contains(old));
        foreach (var missing in Parameters.Values.Where(parameter =>
            parameter.IsRequired && parameter.Name is not ("action" or "plug" or "port") && !IsGiven(parameter)))
            problems.Add($"the agent requires the parameter '{missing.Name}'");
        foreach (var action in ((string[])["off", "status"]).Where(action => !Actions.Contains(action)))
            problems.Add($"the agent does not support the action '{action}'");
        return problems;
    }
}
