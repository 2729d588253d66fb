using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.MayRun;

namespace AkkaHa.Core.State.Moves;

/// <summary>Applies the move commands.</summary>
internal static class MoveTransitions
{
    public static Applied Apply(ClusterState state, LogEntry entry, MoveResource command)
    {
        if (MoveRefusals.Of(state, command) is { } refusal)
            return new Applied(state, refusal);
        var resource = state.Resources[command.Id];
        if (MoveRefusals.RunsNowhere(resource))
            return state.With(resource with { LastNode = command.Target, ReturnTo = null });
        var target = state.Nodes[command.Target].Session!.Value;
        var moving = resource with
        {
            Token = entry.Token,
            Reason = null,
            PreferredNode = command.Target,
            ReturnTo = command.IsEvacuation ? resource.ReturnTo ?? resource.Owner!.Value.Node : resource.ReturnTo,
        };
        return state.With(MoveRefusals.KindOf(state, command) == MoveKind.Relocate
            ? moving with { Actual = ActualState.Relocating }
            : moving.Evidence.MigratingTo(target.Boot) with
            {
                Actual = ActualState.Migrating,
                Migration = new Migration(resource.Owner!.Value, target, MigrationPhase.Preparing, command.Why),
            });
    }

    public static Applied Apply(ClusterState state, LogEntry entry, HandOver command)
    {
        if (!state.Resources.TryGetValue(command.Id, out var resource)
            || resource.Migration is not { Phase: MigrationPhase.Preparing } migration)
            return new Applied(state, $"{command.Id}: it is not being prepared for a hand-over.");
        if (resource.MayRun.Count != 2 || !resource.MayRun.All(migration.Involves))
            return new Applied(
                state,
                $"{command.Id}: it can be handed over only between the two nodes of its migration, "
                + $"but a copy may be running on {string.Join(", ", resource.MayRun)}.");
        if (!state.IsOpen(migration.Source) || !state.IsOpen(migration.Target))
            return new Applied(
                state,
                $"{command.Id}: {migration.Source.Node} or {migration.Target.Node} is not online in the session of its migration any more.");
        return state.With(resource with
        {
            Owner = migration.Target,
            Token = entry.Token,
            Migration = migration with { Phase = MigrationPhase.HandingOver },
        });
    }

    public static Applied Apply(ClusterState state, LogEntry entry, AbortMigration command)
    {
        if (!state.Resources.TryGetValue(command.Id, out var resource) || resource.Migration is not { } migration)
            return new Applied(state, $"{command.Id}: it is not being migrated.");
        return migration.Phase switch
        {
            MigrationPhase.Preparing or MigrationPhase.Arriving =>
                state.With(Abort(resource, migration, entry, command.Reason)),
            MigrationPhase.HandingOver when command.SourceAnswer >= resource.Token =>
                state.With(Abort(resource, migration, entry, command.Reason)),
            MigrationPhase.HandingOver => new Applied(
                state, $"{command.Id}: {migration.Source.Node} has not answered whether it still has the guest."),
            MigrationPhase.Aborting => new Applied(state, $"{command.Id}: its migration is already being aborted."),
            _ => throw new InvariantViolation($"{command.Id}: its migration is in the unknown phase {migration.Phase}"),
        };
    }

    /// <summary>
    /// Updates a migrating resource after the boot <paramref name="gone"/> was removed from its may-run.
    /// <paramref name="isHandedOver"/> says that the source has reported a complete hand-over.
    /// </summary>
    public static ResourceRecord Released(
        ClusterState state, LogEntry entry, ResourceRecord resource, Boot gone, bool isHandedOver)
    {
        var migration = resource.Migration!;
        if (!migration.Involves(gone))
            return resource;
        // An unheard boot has released the guest, and is only asked again because HA was not monitoring.
        var remaining = resource.Evidence.Holders.Where(migration.Involves).ToList();
        if (remaining.Count == 0)
            return MayRunTransitions.Settle(state, resource with { Migration = null, Owner = null });
        if (remaining.Count == 2)
            return resource;
        if (remaining[0] == migration.Source.Boot)
        {
            return Finish(state, resource with
            {
                Owner = migration.Source,
                Token = entry.Token,
                AwaySince = null,
                Actual = ActualState.Started,
                FailedMoves = resource.FailedMoves + 1,
                FailedTarget = migration.Target.Node,
                // A return is tried once. A guest that cannot go back stays where it runs.
                ReturnTo = resource.ReturnTo == migration.Target.Node ? null : resource.ReturnTo,
                Reason = resource.Reason
                    ?? $"it could not be migrated to {migration.Target.Node}; it stays on {migration.Source.Node}",
            });
        }

        var onTarget = resource with { Owner = migration.Target, Token = entry.Token };
        if (migration.Phase == MigrationPhase.HandingOver && gone == migration.Source.Boot && isHandedOver)
            return onTarget with { Migration = migration with { Phase = MigrationPhase.Arriving } };
        // The source exited without handing over, so the destination's copy never ran. It is stopped like any guest.
        return Finish(state, onTarget with { Actual = ActualState.Stopping });
    }

    /// <summary>Updates a migration while one of its nodes is lost and its proof is pending.</summary>
    public static ResourceRecord Lost(ClusterState state, LogEntry entry, ResourceRecord resource, NodeName node)
    {
        var migration = resource.Migration!;
        return migration.Phase switch
        {
            MigrationPhase.Preparing => Abort(resource, migration, entry, $"{node} was lost"),
            MigrationPhase.Arriving => Finish(state, resource),
            MigrationPhase.HandingOver or MigrationPhase.Aborting => resource,
            _ => throw new InvariantViolation($"{resource.Id}: its migration is in the unknown phase {migration.Phase}"),
        };
    }

    /// <summary>Continues a migration with a node's new session.</summary>
    public static ResourceRecord Rejoined(ResourceRecord resource, Session session)
    {
        var migration = resource.Migration!;
        var renewed = migration.Source.Boot == session.Boot
            ? migration with { Source = session }
            : migration with { Target = session };
        var owner = resource.Owner?.Boot == session.Boot ? session : resource.Owner;
        return resource with { Migration = renewed, Owner = owner };
    }

    private static ResourceRecord Abort(
        ResourceRecord resource, Migration migration, LogEntry entry, string reason) => resource with
        {
            Token = entry.Token,
            Reason = $"its migration to {migration.Target.Node} was aborted: {reason}",
            Migration = migration with { Phase = MigrationPhase.Aborting },
        };

    /// <summary>Ends the migration on the remaining boot. If that is lost, the resource waits for a proof.</summary>
    private static ResourceRecord Finish(ClusterState state, ResourceRecord resource)
    {
        var finished = resource with { Migration = null, PreferredNode = null };
        return MayRunTransitions.AwaitsProof(state, finished) ? finished with { Actual = ActualState.Fence } : finished;
    }
}
