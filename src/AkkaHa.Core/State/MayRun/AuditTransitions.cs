using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.MayRun;

/// <summary>Applies the auditor's findings.</summary>
internal static class AuditTransitions
{
    public static Applied Apply(ClusterState state, LogEntry entry, DeclareSplit command)
    {
        if (!state.Resources.TryGetValue(command.Id, out var resource))
            return new Applied(state, $"{command.Id}: there is no such resource.");
        if (command.EndsMigration && resource.Migration is { Phase: MigrationPhase.Aborting } aborted)
            resource = resource with { Owner = aborted.Source, Migration = null, PreferredNode = null };
        if (resource.Migration is not null)
            return new Applied(state, $"{command.Id}: it is being migrated, so two copies are expected.");
        if (command.Copies.Count < 2 || !command.Copies.All(s => IsOpen(state, s)))
            return new Applied(state, $"{command.Id}: the reports are not of the newest sessions of two nodes.");
        // The latest order names the owner. Without one, the right copy is unknown, so none is kept.
        var keeps = resource.Owner is { } owner && command.Copies.Contains(owner);
        var where = string.Join(" and ", command.Copies.Select(s => s.Node));
        var reason = $"split-brain: {where} ran {command.Id} at once; "
            + (keeps
                ? $"the copy that HA started on {resource.Owner!.Value.Node} keeps running and all others are stopped"
                : "HA started none of the copies, and all are stopped")
            + ". Its disks are checked afterwards (see 'akkaha events'). Verify their contents, then clear the error.";
        var split = resource with
        {
            Actual = ActualState.Error,
            Reason = reason,
            RetryAt = null,
            IsSplit = true,
            Owner = keeps ? resource.Owner : null,
            Token = new Token(entry.Epoch, entry.Index),
            MayRun = resource.MayRun.Union(command.Copies.Select(s => s.Boot)),
            Unheard = resource.Unheard.Except(command.Copies.Select(s => s.Boot)),
        };
        return state.With(split).WithIncident(entry.Index, command.Id.ToString(), reason);
    }

    private static bool IsOpen(ClusterState state, Session session) =>
        state.Nodes.TryGetValue(session.Node, out var node) && node.IsOnline && node.Session == session;
}
