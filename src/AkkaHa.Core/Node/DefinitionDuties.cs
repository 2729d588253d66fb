using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Core.Node;

/// <summary>What a node does with its platform's definition of a guest.</summary>
internal enum DefinitionDuty
{
    /// <summary>Nothing for now.</summary>
    Wait,

    /// <summary>Ensure that it is defined, and replicate its changes.</summary>
    Keep,

    /// <summary>Replicate its changes while it is defined.</summary>
    Follow,

    /// <summary>Undefine it: reverting to a snapshot here would overwrite the disks of the running guest.</summary>
    Drop,
}

/// <summary>Decides where a followed guest is defined: on its home node, and nowhere else.</summary>
internal static class DefinitionDuties
{
    public static DefinitionDuty Of(ResourceRecord resource, NodeName self)
    {
        var isSource = resource.Definition.Driver?.Source == self;
        if (resource is { Actual: ActualState.Migrating, Migration: { } migration })
        {
            // The target's firmware state is not valid before the guest runs there.
            var isSending = migration.Phase == MigrationPhase.Preparing && migration.Source.Node == self;
            return isSending ? DefinitionDuty.Follow : DefinitionDuty.Wait;
        }

        var isLeftAlone = resource.Requested is RequestedState.Ignored or RequestedState.Disabled;
        if (resource.LastNode == self)
            return isLeftAlone && isSource ? DefinitionDuty.Follow : DefinitionDuty.Keep;

        // The previous home keeps its copy until the new one has confirmed its own by an update.
        if (isSource)
            return DriverRefusals.MayUpdate(resource, self) ? DefinitionDuty.Follow : DefinitionDuty.Wait;
        return isLeftAlone || resource.Occupies(self) ? DefinitionDuty.Wait : DefinitionDuty.Drop;
    }

    /// <summary>
    /// Whether the other nodes must recheck if the guest is bound to its node, because that node is gone.
    /// </summary>
    public static bool NeedsReview(ResourceRecord resource, IReadOnlyDictionary<NodeName, HostState> hosts) =>
        resource.Definition.Driver is { BoundBecause: not null, Source: { } source }
        && resource.LastNode == source && hosts.GetValueOrDefault(source, HostState.Member) != HostState.Member;

    /// <summary>The command that commits what a node has read; null if that is already committed.</summary>
    public static SetResource? Update(ResourceRecord resource, ResourceDefinition read)
    {
        var committed = resource.Definition.Driver!;
        var driver = read.Driver! with { Revision = committed.Revision };
        if (driver == committed && read.HasHardwareOf(resource.Definition))
            return null;
        var next = read with { Driver = driver with { Revision = committed.Revision + 1 } };
        return new SetResource(next) { Digest = resource.ChangedIndex };
    }

    /// <summary>Changes whenever a definition or a duty may have changed. Never 0.</summary>
    public static long Digest(IEnumerable<ResourceRecord> resources)
    {
        var digest = 1L;
        foreach (var resource in resources)
        {
            Mix(resource.ChangedIndex);
            Mix(resource.Token.Index);
            Mix((int)resource.Actual);
            Mix(resource.MayRun.Count);
            Mix(resource.Definition.After.Count);
            foreach (var letter in resource.LastNode?.Value ?? "")
                Mix(letter);
            foreach (var letter in resource.Data.Disks.All.SelectMany(disk => disk.Name + disk.Value))
                Mix(letter);
            Mix(resource.Data.Disks.BoundBecause?.Length ?? 0);
        }

        return digest == 0 ? 1 : digest;

        // FNV-1a: unlike HashCode it is the same on every node.
        void Mix(long value) => digest = unchecked((digest ^ value) * 0x100000001b3);
    }
}
