using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Storage;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Checks;

/// <summary>Finds NFS mounts on which a dead node's locks or delegations would hold up a failover.</summary>
/// <param name="LockingDriver">A driver that always locks images; null if there is none.</param>
/// <param name="Unreadable">The hosts whose power no fence device reads.</param>
internal sealed record NfsLockCheck(string? LockingDriver, ImmutableList<NodeName> Unreadable)
{
    public static NfsLockCheck Of(
        NodeSettings settings, ImmutableSortedDictionary<NodeName, ImmutableList<ImmutableList<IFenceDevice>>> levels)
    {
        var fabrics = settings.FabricDevices;
        bool IsReadable(NodeName node) => levels.GetValueOrDefault(node, [])
            .Exists(level => level.TrueForAll(device => device.ProvesOff && !fabrics.Contains(device.Name)));
        return new(settings.LockingDriver, [.. settings.Nodes.Keys.Except(settings.Arbiters).Where(n => !IsReadable(n))]);
    }

    public static string Title(StorageDefinition storage, NfsMount mount) =>
        $"Storage '{storage.Name}' (NFS {mount.Version})";

    public bool HasLocks(StorageDefinition storage, NfsMount mount) =>
        mount.HasServerLocks && (LockingDriver is not null || storage.ForcesImageLocks);

    public Problem? ProblemOf(StorageDefinition storage, NfsMount mount)
    {
        var (hasLocks, title) = (HasLocks(storage, mount), Title(storage, mount));
        var remount = $"Mount {storage.Path} with vers=4.1 or later on every node";
        Problem Delay(string remedy) => new(
            ProblemKinds.NfsLockDelay,
            storage.Name,
            $"{title}: a dead node's {(hasLocks ? "image locks" : "delegations")} can delay a failover by "
            + $"{NfsClients.LeaseTime}. {remedy}");
        return mount switch
        {
            { Version: "4" or "4.0" } => Delay(remount),
            _ when !hasLocks => null,
            { Version: "3" } => new(
                ProblemKinds.NfsLockBlock,
                storage.Name,
                $"{title}: a dead node's image locks can block its guests until it has rebooted. "
                + $"{remount}, or with vers=3,nolock"),
            { UnsupportedOption: { } option } => Delay($"AkkaHa cannot release them on a mount with {option}"),
            _ when !storage.ReleasesLocks => Delay($"Remove akkaha.storage.{storage.Name}.release-locks"),
            _ when !Unreadable.IsEmpty => Delay(
                $"Releasing them needs a fence device that reads the power of {string.Join(", ", Unreadable)}"),
            _ => null,
        };
    }
}
