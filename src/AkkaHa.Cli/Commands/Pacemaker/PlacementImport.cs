using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory.Pacemaker;

namespace AkkaHa.Cli.Commands.Pacemaker;

/// <summary>Translates Pacemaker's constraints and meta attributes into groups, affinity rules and policies.</summary>
/// <param name="cib">The configuration.</param>
/// <param name="ids">The guests that are taken over, by the ids of their resources.</param>
/// <param name="nameOf">AkkaHa's name for a node.</param>
internal sealed class PlacementImport(
    Cib cib, IReadOnlyDictionary<string, ResourceId> ids, Func<string, NodeName> nameOf)
{
    private const int MaxNameLength = 63;

    private readonly List<CibConstraint> _constraints = CibConstraint.AllOf(cib)
        .FindAll(constraint => constraint.Resources.Any(resource => ids.ContainsKey(resource.Id)));

    private readonly List<CibResource> _services = new HostServices(cib).All;

    public IEnumerable<AffinityRule> Rules =>
        from constraint in _constraints
        where constraint is { Kind: ConstraintKind.Colocation, Score: not 0 } && IsKept(constraint)
        let guests = constraint.Members.Select(member => ids[member[0].Id]).ToImmutableSortedSet()
        where guests.Count > 1
        select new AffinityRule(
            new(Name(constraint.Id)), constraint.Score > 0 ? AffinityKind.Together : AffinityKind.Apart,
            constraint.IsMandatory, guests);

    public IEnumerable<string> Losses =>
    [
        .. from constraint in _constraints
           where !IsKept(constraint) && !IsTieToHosts(constraint)
           select $"the constraint {constraint.Id}: " + (constraint.IsPlain
               ? "it names a resource that stays with Pacemaker"
               : "it depends on attributes, dates, other actions or nested sets"),
        .. DroppedSettings.Of(cib.Guests.Where(guest => ids.ContainsKey(guest.Id))),
    ];

    /// <summary>The nodes that a guest prefers or is restricted to; null if all are equal.</summary>
    /// <param name="guest">The guest.</param>
    /// <param name="host">Where it runs. It does not fail back if that would move it at once.</param>
    public ResourceGroup? GroupOf(CibResource guest, NodeName? host)
    {
        var scores = cib.Nodes.ToDictionary(node => nameOf(node.Name), node => cib.ScoreOf(guest, node, _constraints));
        var allowed = scores.Where(node => node.Value >= 0).ToDictionary();
        var ranks = allowed.Values.Distinct().OrderDescending().ToList();
        var isRestricted = allowed.Count < scores.Count;
        if (allowed.Count == 0 || (!isRestricted && ranks.Count == 1))
            return null;
        var avoids = ranks is [0] && cib.IsSymmetric;
        var nodes = avoids
            ? scores.Keys.Except(allowed.Keys).ToImmutableSortedDictionary(node => node, _ => 1)
            : allowed.ToImmutableSortedDictionary(node => node.Key, node => ranks.IndexOf(node.Value) + 1);
        var isAtBest = host is not { } current || scores.GetValueOrDefault(current) == ranks[0];
        return new(new(Name(guest.Id)), nodes)
        {
            Avoids = avoids,
            Restricted = isRestricted,
            Failback = isAtBest && ranks is [var best, var next, ..]
                && best - next > (guest.Meta.Score("resource-stickiness") ?? 0),
        };
    }

    /// <summary>The guests that must start before this one.</summary>
    public IEnumerable<CibResource> Predecessors(CibResource guest) =>
        from constraint in _constraints
        where constraint.Kind == ConstraintKind.Order && IsKept(constraint)
        from pair in constraint.Members.Zip(constraint.Members.Skip(1))
        where pair.Second.Contains(guest)
        select pair.First[^1];

    public ResourceDefinition Apply(CibResource guest, ResourceDefinition definition, ResourceGroup? group) =>
        definition with
        {
            Group = group?.Name,
            After = [.. Predecessors(guest).Select(first => ids[first.Id])],
            Priority = guest.Meta.Score("priority") ?? 0,
            // A shorter one is usually a default that nobody chose, and would only kill the guest earlier.
            StopTimeout = guest.Operation("stop").Duration("timeout") is { TotalMinutes: > 5 } limit ? limit : null,
        };

    /// <summary>A valid name of a group, a rule or a device.</summary>
    public static string Name(string id) => string.Concat(
        (char.IsAsciiLetter(id[0]) ? id : "x" + id).Take(MaxNameLength)
            .Select(c => char.IsAsciiLetterOrDigit(c) || c == '_' ? c : '-'));

    private bool IsTieToHosts(CibConstraint constraint) => constraint.Kind != ConstraintKind.Location
        && constraint.Resources.Except(_services).Count() == 1 && constraint.Resources.Any(_services.Contains);

    private bool IsKept(CibConstraint constraint) => constraint.IsPlain
        && (constraint.Kind == ConstraintKind.Location || constraint.Resources.All(each => ids.ContainsKey(each.Id)));
}
