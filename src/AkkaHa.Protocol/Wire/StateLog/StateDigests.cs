using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Wire.Guests;
using AkkaHa.Protocol.Wire.Nodes;
using AkkaHa.Protocol.Wire.Operator;
using Google.Protobuf;

namespace AkkaHa.Protocol.Wire.StateLog;

/// <summary>
/// The checksums by which voters compare their states. They cover what decides where and how guests run. They omit
/// texts, and fields that a supported release drops, because intact replicas differ in those after an upgrade.
/// </summary>
/// <remarks>Nodes of different versions compare them, so a change needs a feature level.</remarks>
internal static class StateDigests
{
    public static ImmutableSortedDictionary<string, uint> Of(ClusterState state)
    {
        var digests = ImmutableSortedDictionary.CreateBuilder<string, uint>(StringComparer.Ordinal);
        foreach (var (id, guest) in state.Resources)
            digests[PartOf(id)] = Of(Essence(guest));
        foreach (var (name, node) in state.Nodes)
            digests[$"node {name}"] = Of(Essence(node));
        digests["the rules"] = Of(new ClusterStatePb
        {
            Groups = { state.Groups.Values.Select(group => group.ToWire()) },
            Affinity = { state.Affinity.Select(rule => rule.ToWire()) },
            Zones = state.Zones.ToWire(),
        });
        digests["the credentials"] = Of(CredentialMapping.Write(state.Credentials));
        digests["the cluster"] = Of(new ClusterStatePb
        {
            Configuration = state.Configuration?.ToWire(),
            ShutdownPolicy = (int)state.ShutdownPolicy,
            DisarmedSince = state.DisarmedSince ?? -1,
        });
        return digests.ToImmutable();
    }

    public static string PartOf(ResourceId guest) => guest.ToString();

    private static uint Of(IMessage message) => Checksum.Of(message.ToByteArray());

    private static ResourceRecordPb Essence(ResourceRecord guest) => new()
    {
        Definition = Essence(guest.Definition),
        StartedAs = Essence(guest.Running),
        Requested = (int)guest.Requested,
        Removed = guest.Removed,
        Owner = guest.Owner?.ToWire(),
        MayRun = { guest.MayRun.Select(boot => boot.ToWire()) },
    };

    private static ResourceDefinitionPb Essence(ResourceDefinition guest) =>
        guest.Driver is { } driver
            ? (guest with { Driver = driver with { PendingDisks = "", Claims = ClaimSet.None } }).ToWire()
            : guest.ToWire();

    private static NodeRecordPb Essence(NodeRecord node) => new()
    {
        Identity = node.Identity,
        Condition = (int)node.Condition,
        Admitted = node.Admitted?.ToWire(),
        Terms = node.Terms.ToWire(),
        DenialIndex = node.DenialIndex ?? -1,
        Maintenance = node.Maintenance,
    };
}
