using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Moves;

/// <summary>The orders of a committed migration for its two nodes.</summary>
internal static class MigrationOrders
{
    /// <summary>The orders of the current phase, including answered ones.</summary>
    public static IEnumerable<Order> Of(ClusterState state, ResourceRecord resource, Observations seen)
    {
        if (resource.Migration is not { } migration)
            throw new InvariantViolation($"{resource.Id} is migrating without a migration");
        var (id, token) = (resource.Id, resource.Token);
        switch (migration.Phase)
        {
            case MigrationPhase.Preparing:
                var known =
                    state.Nodes.TryGetValue(migration.Target.Node, out var node) && node.Session == migration.Target
                        ? seen.ReportOf(node)?.Of(id)
                        : null;
                // The target may have been the source of the previous migration, which the log has already released.
                // It cannot receive the guest until its old process has exited.
                if (known is not { State: GuestState.Sending, IsHandedOver: true })
                    yield return new Order.Receive(migration.Target, resource.Running, token);
                if (known is { State: GuestState.Incoming, Address: { } address } && known.Token >= token)
                {
                    yield return new Order.Send(migration.Source, id, token, address)
                    {
                        ReceivedAs = resource.IsStartInDoubt ? resource.Running : null,
                        Target = migration.Target,
                        MemoryMib = resource.Running.MemoryMib,
                    };
                }

                break;
            case MigrationPhase.HandingOver:
                yield return new Order.Complete(migration.Source, id, token);
                yield return new Order.Attest(migration.Target, id, token);
                break;
            case MigrationPhase.Arriving:
                // A node that has reported a third copy, or has not answered yet, must be resolved first.
                if (resource.MayStartOn(migration.Target.Boot) && MigrationSteps.CopyElsewhere(state, resource, seen) is null)
                    yield return new Order.Continue(migration.Target, resource.Running, token);
                break;
            case MigrationPhase.Aborting:
                yield return new Order.Resume(migration.Source, id, token);
                // Kill at once: a waiting target has nothing to shut down, and a running one is a second copy.
                yield return new Order.Stop(migration.Target, id, token) { Within = TimeSpan.Zero };
                break;
            default:
                throw new InvariantViolation($"{id}: its migration is in the unknown phase {migration.Phase}");
        }
    }
}
