using System.Collections.Immutable;
using System.Net;
using AkkaHa.Cli.Assess.Hosts;
using AkkaHa.Core.Model;

namespace AkkaHa.Cli.Assess;

/// <summary>A host of the cluster. One that could not be read has only a name and an error.</summary>
internal sealed record AssessedHost(NodeName Name)
{
    public HostSurvey? Survey { get; init; }

    public HostChecks? Checks { get; init; }

    public string? Error { get; init; }

    /// <summary>The node name for a host name or an address.</summary>
    public static NodeName NameOf(string host)
    {
        var label = host.Contains('.', StringComparison.Ordinal) && IPAddress.TryParse(host, out _)
            ? host
            : host.Split('.')[0];
        var name = string.Concat(label.Take(63).Select(c => char.IsAsciiLetterOrDigit(c) ? c : '-')).Trim('-');
        return new(name == "" ? "host" : name);
    }
}

/// <summary>A running guest.</summary>
/// <param name="Name">Its name in the output: a domain's name, or an id of Proxmox.</param>
/// <param name="Host">Where it runs.</param>
/// <param name="Found">What that host says. A domain's id is made up, and its name is in the definition.</param>
internal sealed record AssessedGuest(string Name, NodeName Host, SurveyedGuest Found)
{
    public ResourceDefinition Definition => Found.Definition;

    public ResourceId Id => Definition.Id;
}

/// <summary>All that was read from the hosts.</summary>
internal sealed record AssessedCluster(ImmutableList<AssessedHost> Hosts, ImmutableList<AssessedGuest> Guests)
{
    public ZoneMap Zones { get; init; } = ZoneMap.None;

    public DateTimeOffset Now { get; init; }

    public AssessedHost? Host(NodeName name) => Hosts.Find(host => host.Name == name);

    public HostSurvey? SurveyOf(NodeName name) => Host(name)?.Survey;

    /// <summary>The surveys of the hosts that have a manager, in the order of their names.</summary>
    public IEnumerable<(NodeName Host, HostSurvey Survey)> With(string kind) =>
        from host in Hosts where host.Survey?.Kind == kind select (host.Name, host.Survey!);
}
