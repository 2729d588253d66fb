using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Protocol.Wire.Guests;

/// <summary>The wire form of groups and affinity rules.</summary>
internal static class RuleMapping
{
    public static ResourceGroupPb ToWire(this ResourceGroup group)
    {
        var wire = new ResourceGroupPb
        {
            Name = group.Name.Value,
            Avoids = group.Avoids,
            Restricted = group.Restricted,
            Failback = group.Failback,
        };
        wire.Nodes.AddRange(group.Nodes.Select(n => new GroupNodePb { Node = n.Key.Value, Priority = n.Value }));
        return wire;
    }

    public static ResourceGroup FromWire(this ResourceGroupPb? wire) => wire is null
        ? throw ModelMapping.Missing("group")
        : new ResourceGroup(
            new GroupName(wire.Name),
            wire.Nodes.ToImmutableSortedDictionary(n => ModelMapping.Node(n.Node), n => n.Priority))
        {
            Avoids = wire.Avoids,
            Restricted = wire.Restricted,
            Failback = wire.Failback,
        };

    public static AffinityRulePb ToWire(this AffinityRule rule)
    {
        var wire = new AffinityRulePb { Name = rule.Name.Value, Kind = (int)rule.Kind, Strict = rule.Strict };
        wire.ByZone = rule.ByZone;
        wire.Resources.AddRange(rule.Resources.Select(r => r.ToString()));
        return wire;
    }

    public static AffinityRule FromWire(this AffinityRulePb? wire) => wire is null
        ? throw ModelMapping.Missing("affinity rule")
        : new AffinityRule(
            new RuleName(wire.Name),
            ModelMapping.Enum<AffinityKind>(wire.Kind),
            wire.Strict,
            [.. wire.Resources.Select(ResourceId.Parse)])
        {
            ByZone = wire.ByZone,
        };

    public static ZonesPb ToWire(this ZoneMap zones) => new()
    {
        Labels = { zones.Labels.Select(label => new ZoneLabelPb { Node = label.Key.Value, Zone = label.Value.Value }) },
    };

    public static ZoneMap FromWire(this ZonesPb? wire) => wire is null
        ? ZoneMap.None
        : new(wire.Labels.Select(l => KeyValuePair.Create(ModelMapping.Node(l.Node), new ZoneName(l.Zone))));

    public static LogCommandPb ToWire(PutGroup command) => new()
    {
        PutGroup = new PutGroupPb
        {
            Group = command.Group.ToWire(),
            MustBeNew = command.MustBeNew,
            AllowOffline = command.AllowOffline,
        },
    };

    public static PutGroup FromWire(PutGroupPb wire) =>
        new(wire.Group.FromWire()) { MustBeNew = wire.MustBeNew, AllowOffline = wire.AllowOffline };
}
