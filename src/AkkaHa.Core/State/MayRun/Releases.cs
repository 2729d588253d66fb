using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Core.State.Moves;
using AkkaHa.Core.State.Resources;
using static AkkaHa.Core.State.MayRun.MayRunTransitions;

namespace AkkaHa.Core.State.MayRun;

/// <summary>
/// The ways out of may-run: a node's answer to the newest order or question, and a proof that its boot is dead
/// (<see cref="ProofKind"/>). The only others are <see cref="SessionReports"/> and <see cref="ConfirmStorageFence"/>.
/// </summary>
internal static class Releases
{
    public static string? Refusal(ClusterState state, ReleaseGuest command)
    {
        if (!state.Resources.TryGetValue(command.Id, out var resource))
            return $"{command.Id}: there is no such resource.";
        if (!state.IsOpen(command.Session))
            return $"{command.Id}: the answer is not of the newest session of {command.Session.Node}.";
        if (command.UpTo < resource.Token)
            return $"{command.Id}: {command.Session.Node} has not answered for the newest order.";
        return resource.MayRun.Contains(command.Session.Boot)
            ? null
            : $"{command.Id}: {command.Session.Node} is already known to have no copy.";
    }

    public static Applied Apply(ClusterState state, LogEntry entry, ReleaseGuest command)
    {
        if (Refusal(state, command) is { } refusal)
            return new Applied(state, refusal);
        var resource = command.IsUntimed ? state.Resources[command.Id].LongUnseen() : state.Resources[command.Id];
        var (boot, moved) = (command.Session.Boot, resource.Evidence.MovedByHand(command.IsMovedByHand));
        if (resource.Migration is not null)
        {
            var noted = moved with { Reason = resource.Reason ?? command.Reason };
            var released = RemoveBoot(state, entry, noted, boot, command.Cause == ReleaseCause.Departed);
            if (command.MayLiveOn)
                released = AskAgain(state, entry, released with { StartedAs = resource.StartedAs }, command.LostLately);
            return Store(state, released);
        }

        var wasOwner = resource.Owner?.Boot == boot;
        if (wasOwner && (command.Cause == ReleaseCause.Departed || command.IsMovedByHand))
            return state.With(MigratedAway(state, entry, moved, boot, command.MayLiveOn));
        var next = command.MayLiveOn && (wasOwner || resource.Owner is null)
            ? Exited(state, entry, resource, boot, command.LostLately)
            : Settle(state, resource.Evidence.Released(boot));
        if (command.AwaitsWrites)
            next = Ask(state, next, [boot], entry.Index);
        if (wasOwner && command.Cause != ReleaseCause.Stopped)
            next = StartFailures.Count(
                next with { AwaySince = resource.Gone(command.At).AwaySince }, command, state.FeatureLevel);
        else if (wasOwner)
            next = MaintenanceTransitions.Stopped(
                state, StorageTransitions.Stopped(next.Evidence.Unseen(command.At)), boot.Node);
        // Keep how it stopped until it runs again.
        if (command is { Cause: ReleaseCause.Stopped, Reason: not null } && next.Actual == ActualState.Stopped)
            next = next with { Reason = command.Reason };
        return Store(state, next);
    }

    public static string? Refusal(ClusterState state, ReleaseUnheard command)
    {
        if (!state.Resources.TryGetValue(command.Id, out var resource))
            return $"{command.Id}: there is no such resource.";
        if (resource.Evidence.IsOutdated(command.AsOf))
            return $"{command.Id}: the answers are older than the question.";
        // The manager lists the sessions in boot order, like the set, so one pass over each suffices.
        using var unheard = resource.Unheard.GetEnumerator();
        foreach (var session in command.Sessions)
        {
            if (!state.IsOpen(session))
                return $"{command.Id}: the answer is not of the newest session of {session.Node}.";
            var isAwaited = false;
            while (!isAwaited && unheard.MoveNext())
                isAwaited = unheard.Current == session.Boot;
            if (!isAwaited && !resource.Unheard.Contains(session.Boot))
                return $"{command.Id}: no report is expected from {session.Boot}.";
        }

        return command.Sessions.IsEmpty ? $"{command.Id}: nobody answered." : null;
    }

    public static Applied Apply(ClusterState state, LogEntry entry, ReleaseUnheard command)
    {
        if (Refusal(state, command) is { } refusal)
            return new Applied(state, refusal);
        var resource = state.Resources[command.Id];
        var next = command.Sessions.Aggregate(resource, (r, session) => r.Evidence.Released(session.Boot));
        next = command.MayLiveOn ? AskAgain(state, entry, next) : AfterRemoval(state, entry, resource, next);
        return Store(state, next);
    }

    /// <summary>Removes boots that are proven dead from the may-run of every resource.</summary>
    public static ClusterState ReleaseBoots(ClusterState state, LogEntry entry, Func<Boot, bool> isDead)
    {
        foreach (var (_, resource) in state.Resources)
        {
            // Nearly all resources have at most one boot, and an enumerator for each would dominate the cost.
            var mayRun = resource.MayRun;
            if (mayRun.IsEmpty || (mayRun.Count == 1 ? !isDead(mayRun[0]) : !mayRun.Any(isDead)))
                continue;
            var released = mayRun.Where(isDead)
                .Aggregate(resource, (next, boot) => RemoveDeadBoot(state, entry, next, boot));
            state = Store(state, released);
        }

        return state;
    }

    /// <summary>
    /// Removes a boot from may-run and updates the resource's state. <paramref name="isHandedOver"/> says that a
    /// migration's source has reported a complete hand-over.
    /// </summary>
    public static ResourceRecord RemoveBoot(
        ClusterState state, LogEntry entry, ResourceRecord resource, Boot boot, bool isHandedOver)
    {
        var released = resource.Evidence.Released(boot);
        return resource.Migration is null
            ? AfterRemoval(state, entry, resource, released)
            : MoveTransitions.Released(state, entry, released with { Owner = resource.Owner }, boot, isHandedOver);
    }

    // A migration source that never answered may have resumed and written after sending its memory. The target's
    // memory would then be older than the disks.
    private static ResourceRecord RemoveDeadBoot(ClusterState state, LogEntry entry, ResourceRecord resource, Boot boot)
    {
        var timed = UntimedExits.WithBoot(resource.Evidence.AwaitIfUnanswered(boot), boot, entry);
        var released = RemoveBoot(state, entry, Suspicion.AfterProof(state, timed, boot), boot, isHandedOver: false);
        // The host may not have learned that HA manages the guest again, and so leaves it running.
        var mayStillRun = resource.Requested != RequestedState.Ignored
            && state.Nodes.GetValueOrDefault(boot.Node) is { HostMayBeOn: true } host && host.Spares(resource.Id);
        return mayStillRun ? Ask(state, released, [boot], entry.Index) : released;
    }

    private static ResourceRecord AfterRemoval(
        ClusterState state, LogEntry entry, ResourceRecord before, ResourceRecord released) =>
        released.Evidence.IsSecondRoundDue
            ? AskAgain(state, entry, released with { StartedAs = before.StartedAs })
            : Settle(state, released);
}
