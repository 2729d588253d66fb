using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>Decides which guests their storages can fence, so that they need no proof that their host is off.</summary>
internal static class StorageFences
{
    /// <summary>The guest's current instance; null if fencing its storage clients would prove nothing.</summary>
    public static GuestInstance? InstanceOf(ClusterState state, ResourceRecord guest, ManagerSettings settings)
    {
        if (!IsEnabled(state, settings) || guest is not { Owner.Boot: var boot, Migration: null, IsWanted: true })
            return null;
        // The fence covers known clients only, so the host must be unable to create another one.
        var host = state.Nodes[boot.Node];
        var mayHaveOtherWriter = (host.TakesMovedGuests && !GuardedHosts.NeedsPermit(state, host.Name, guest))
            || host.LeaseFreeSince is not null
            || guest.Evidence.MayHaveUnknownWriterOn(boot);
        return !mayHaveOtherWriter && FenceableDisks(guest, settings) is { } disks
            ? new GuestInstance(guest.Id, boot, guest.Token, disks) { NeedsGuard = host.TakesMovedGuests }
            : null;
    }

    /// <summary>Whether a lost node has a guest that its storages can fence.</summary>
    public static bool CanFenceAny(ClusterState state, NodeRecord node, ManagerSettings settings) =>
        Instances(state, ActualState.Fence, settings).Any(instance => instance.Boot == node.Admitted);

    /// <summary>Whether a fence attempt on a node is left to the storages, because it has no device.</summary>
    public static bool AreOnlyFence(NodeName node, ManagerSettings settings) =>
        !settings.FencingStorages.IsEmpty && settings.Fenceable?.Contains(node) == false;

    /// <summary>Whether no guest depends on a fence device or a watchdog.</summary>
    public static bool CoverAllGuests(ClusterState state, ManagerSettings settings) =>
        IsEnabled(state, settings) && state.Resources.Values.Where(guest => guest.IsWanted).All(guest =>
            guest.Actual == ActualState.Started
                ? InstanceOf(state, guest, settings) is not null
                : FenceableDisks(guest, settings) is not null);

    /// <summary>
    /// Whether an instance is to be fenced. The fence cannot be undone, so it waits for the committed attempt: from
    /// then on the boot is readmitted only without its guests.
    /// </summary>
    public static bool IsOrdered(ClusterState state, GuestInstance instance, ManagerSettings settings) =>
        state.IsArmed
        && state.Nodes.GetValueOrDefault(instance.Boot.Node) is { Condition: NodeCondition.Lost, Fence.Open: true }
        && state.Resources.GetValueOrDefault(instance.Id) is { Actual: ActualState.Fence } guest
        && InstanceOf(state, guest, settings) == instance;

    public static IEnumerable<GuestInstance> Instances(
        ClusterState state, ActualState actual, ManagerSettings settings) => IsEnabled(state, settings)
        ? state.Resources.Values.Where(guest => guest.Actual == actual)
            .Select(guest => InstanceOf(state, guest, settings)).OfType<GuestInstance>()
        : [];

    /// <summary>The entry for an instance whose clients are blocklisted.</summary>
    public static ConfirmStorageFence Confirmation(ClusterState state, GuestInstance instance) =>
        new(instance.Id, instance.Boot, instance.Token) { NotesCopy = state.FeatureLevel >= FeatureLevel.Release06 };

    /// <summary>A fenced guest keeps its IP address, until its node reports it gone or is proven off.</summary>
    public static IEnumerable<Problem> Problems(ClusterState state) =>
        from node in state.Nodes.Values
        where !node.FencedGuests.IsEmpty
        let text = $"an old copy of {string.Join(", ", node.FencedGuests)} may still run on {node.Name}. Ceph keeps it "
            + $"from writing its disks, but not from using its IP address. Start the daemon of {node.Name} and "
            + $"reconnect it, or {FenceOperation.Remedy(node.Name)}"
        select new Problem(ProblemKinds.FencedCopy, node.Name.Value, text) { Node = node.Name };

    // The start guards' acknowledgements count only once exemptions are committed.
    private static bool IsEnabled(ClusterState state, ManagerSettings settings) =>
        state.ExemptsHosts && !settings.FencingStorages.IsEmpty;

    private static ImmutableList<DiskDefinition>? FenceableDisks(ResourceRecord guest, ManagerSettings settings)
    {
        // A shared platform's definition omits disks on unprobed storages, and does not show which disks the kernel
        // maps. So only the platform can say whether the guest is fenceable.
        if (guest.Definition.Driver is { IsShared: true, Platform: not { IsFenceable: true } })
            return null;
        ImmutableList<DiskDefinition> written =
        [
            .. from disk in DiskUse.Written(guest.Running)
               where !disk.IsTemporary && DeviceOptions.Value(disk.Options, "readonly") != "on"
               select new DiskDefinition(disk.Storage, disk.Path),
        ];
        return !written.IsEmpty && written.TrueForAll(IsFenceable) ? written : null;

        // A mapped device shares its client with all other devices of the host.
        bool IsFenceable(DiskDefinition disk) =>
            settings.FencingStorages.Contains(disk.Storage) && disk.Path.StartsWith("rbd:", StringComparison.Ordinal);
    }
}
