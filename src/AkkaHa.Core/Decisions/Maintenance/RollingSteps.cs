using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Maintenance;

/// <summary>Either the next command, or what the step waits for and the job that the node should run.</summary>
internal sealed record RollingDecision(LogCommand? Command, string WaitsFor = "", HostJob? Job = null);

/// <summary>Decides whether the current step of rolling maintenance is complete, has failed, or goes on.</summary>
internal sealed class RollingSteps(ClusterState state, RollingRun run, Observations seen, PlacementSettings limits)
{
    // Long enough for a node that has just joined to probe its storages, and for a silent replica to be noticed.
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(10);

    /// <summary>The newest job result that this CRM has received.</summary>
    public HostJobResult? Result { get => field?.Id == HostJob.IdOf(run) ? field : null; init; }

    public TimeSpan Elapsed { get; init; }

    /// <summary>The voters whose replicas do not answer.</summary>
    public ImmutableSortedSet<NodeName> Silent { get; init; } = [];

    private NodeRecord Node => state.Nodes[run.Node];

    private IEnumerable<ResourceRecord> Wanted => state.Resources.Values.Where(guest => guest.IsWanted);

    private IEnumerable<ResourceRecord> Displaced =>
        run.Guests.Select(state.Resources.GetValueOrDefault).OfType<ResourceRecord>().Where(guest => guest.IsWanted);

    public RollingDecision Decide()
    {
        if (Problem() is { } problem)
            return new(new StopRolling(problem));
        if (WaitsFor() is not { } awaited)
            return new(ProblemAhead() is { } ahead ? new StopRolling(ahead) : new AdvanceRolling(run.Step));
        if (Elapsed >= run.Request.Timeout)
            return new(new StopRolling($"timed out waiting for {awaited}"));
        var isJobDue = Result is null && (run.Phase != RollingPhase.Rebooting || QuorumProblem() is null);
        return new(null, awaited, isJobDue ? HostJob.Due(state, run) : null);
    }

    private string? Problem()
    {
        if (!state.Nodes.ContainsKey(run.Node))
            return $"{run.Node} was removed from the cluster";
        if (run.HoldsNode && !Node.Maintenance)
            return $"an operator ended the maintenance of {run.Node}";
        if (run.Phase != RollingPhase.Rebooting && run.Boot is { } boot && boot != Node.Admitted)
            return $"{run.Node} rebooted unexpectedly";
        // A package upgrade restarts the daemon.
        var mayBeAway = run.Phase is RollingPhase.Executing or RollingPhase.Rebooting or RollingPhase.Verifying;
        return Result?.Failure
            ?? RollingChecks.OfCluster(state, run.Request.Nodes, mayBeAway ? run.Node : null)
            ?? FailedMigration()?.Insert(0, "migration failed: ");
    }

    private string? FailedMigration()
    {
        var failed = run.Phase == RollingPhase.Returning
            ? Displaced.Where(guest => guest.FailedTarget == run.Node)
            : Wanted.Where(guest => guest.Owner?.Node == run.Node
                && guest.FailedMoves >= Evacuation.MigrationTries
                && seen.PausedMoves.Contains(guest.Id));
        return failed.Select(guest => $"{guest.Id}: {guest.Reason}").FirstOrDefault();
    }

    private string? ProblemAhead() => run.Phase < RollingPhase.Rebooting
        ? QuorumProblem() ?? RollingChecks.OfZones(state, run.Node)
            ?? RollingChecks.OfGuests(state, run.Request, run.Node, seen, limits)
        : null;

    private string? QuorumProblem() => RollingChecks.OfQuorum(state, run.Request, run.Node, seen.Reached.Except(Silent));

    private string? WaitsFor() => run.Phase switch
    {
        RollingPhase.Checking => Result is null ? $"{run.Node} to answer" : AbsentNodes() ?? UnsettledGuests(),
        RollingPhase.Draining => AbsentNodes() ?? Moves(Remaining(), $"to leave {run.Node}") ?? UnsettledGuests(),
        RollingPhase.Executing => Result is null ? $"'{run.Request.Command}' to finish on {run.Node}" : AbsentNodes(),
        RollingPhase.Rebooting => Node.Admitted == run.Boot ? $"{run.Node} to reboot and rejoin" : null,
        RollingPhase.Verifying => AbsentNodes() ?? Health(seen.ReportOf(Node)!),
        RollingPhase.Returning =>
            Moves(Displaced.Where(g => g.ReturnTo == run.Node).Select(g => g.Id), $"to return to {run.Node}")
            ?? UnsettledGuests()
            ?? Listed(run.Guests.Where(IsStartingUp), "to pass the health check"),
        _ => throw new InvariantViolation($"rolling maintenance is in the unknown phase {run.Phase}"),
    };

    private string? Health(NodeReport report)
    {
        var isStable = seen.Now - seen.ReachedSince.GetValueOrDefault(run.Node) >= SettleTime;
        if (!isStable || Silent.Contains(run.Node))
            return $"{run.Node} to be a stable member";
        return Listed(report.Storages.Where(s => !s.Value.IsUp).Select(s => s.Key), $"to be available on {run.Node}")
            ?? report.Standby.Proofs.Where(proof => proof is { Age: null } or { Failure: not null })
                .Select(proof => $"{run.Node} to pass its trial start: {proof.Failure ?? "none has ended yet"}")
                .FirstOrDefault()
            ?? (from id in run.Guests
                let finding = report.CannotRun.GetValueOrDefault(id) ?? report.Standby.Doubts.GetValueOrDefault(id)
                where finding is not null
                select $"{run.Node} to be able to run {id}: {finding}").FirstOrDefault();
    }

    private string? AbsentNodes() => Listed(
        from node in state.Nodes.Values
        where node.IsOnline ? seen.ReportOf(node) is null || seen.Unreachable.Contains(node.Name) : node.Name == run.Node
        select node.Name,
        "to report");

    private string? UnsettledGuests() =>
        Listed(Wanted.Where(guest => guest.Actual != ActualState.Started).Select(guest => guest.Id), "to be running");

    private IEnumerable<ResourceId> Remaining() => Evacuations.Left(state, Node)
        .Union(seen.ReportOf(Node)!.Guests.Values.Where(guest => !guest.IsReleased).Select(guest => guest.Id));

    private bool IsStartingUp(ResourceId id) => seen.Reports.Values.Any(r => r.Of(id) is { IsStartingUp: true });

    private string? Moves(IEnumerable<ResourceId> guests, string what)
    {
        var ids = guests.ToList();
        var delays = ids.Select(id => seen.OperationOn(id) is var (op, _) ? $"; {id} waits for {op.Text}" : null);
        return Listed(ids, what + delays.FirstOrDefault(text => text is not null));
    }

    private static string? Listed<T>(IEnumerable<T> items, string what) => items.ToList() switch
    {
        [] => null,
        { Count: <= 3 } few => $"{string.Join(", ", few)} {what}",
        var many => FormattableString.Invariant($"{many[0]} and {many.Count - 1} more {what}"),
    };
}
