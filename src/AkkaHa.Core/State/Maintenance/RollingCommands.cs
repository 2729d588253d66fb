using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>Starts rolling maintenance.</summary>
/// <param name="Nodes">The nodes in order. The CRM replaces an empty list with all hosts.</param>
/// <param name="Command">A name in <c>akkaha.maintenance.commands</c>; empty for none.</param>
/// <param name="Reboots">Whether each node is rebooted.</param>
internal sealed record BeginRolling(ImmutableList<NodeName> Nodes, string Command, bool Reboots) : LogCommand
{
    /// <summary>The limit for each step.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Whether guests may be relocated, and unmanaged ones may go down with their host.</summary>
    public bool AllowsDowntime { get; init; }

    /// <summary>When the CRM accepted it.</summary>
    public DateTimeOffset At { get; init; }

    internal Applied Apply(ClusterState state, LogEntry entry) => Refusal(state) is { } refusal
        ? new Applied(state, refusal)
        : state with { Rolling = new RollingRun(entry.Index, this) { Step = entry.Index } };

    private string? Refusal(ClusterState state)
    {
        if (state.Rolling is { IsActive: true })
            return "Rolling maintenance is already running. See 'akkaha rolling status'.";
        if (Command.Length == 0 && !Reboots)
            return "There is nothing to do on the nodes. Give --run NAME, --reboot, or both.";
        if (Timeout <= TimeSpan.Zero)
            return "The timeout must be longer than 0 s.";
        if (Nodes.IsEmpty || Nodes.Distinct().Count() < Nodes.Count)
            return "Name each node once.";
        return Nodes.Except(state.Nodes.Keys).Select(state.NoSuchHost).FirstOrDefault();
    }
}

/// <summary>Completes a step of rolling maintenance.</summary>
/// <param name="Step">The <see cref="RollingRun.Step"/> that is complete.</param>
internal sealed record AdvanceRolling(long Step) : LogCommand
{
    internal Applied Apply(ClusterState state, LogEntry entry)
    {
        var run = state.Rolling;
        if (run is not { IsActive: true } || run.Step != Step || !state.Nodes.TryGetValue(run.Node, out var node))
            return new Applied(state, "Rolling maintenance is no longer at that step.");
        if (run.Phase == RollingPhase.Returning)
            return state with { Rolling = new(run.Index, run.Request) { Done = run.Done + 1, Step = entry.Index } };

        var next = run with
        {
            Phase = NextPhase(run),
            Step = entry.Index,
            Boot = node.Admitted,
            Guests = [.. state.Resources.Values.Where(guest => guest.ReturnTo == node.Name).Select(guest => guest.Id)],
        };
        return state.With(node with { Maintenance = next.HoldsNode }) with { Rolling = next };
    }

    private static RollingPhase NextPhase(RollingRun run) => (run.Phase + 1) switch
    {
        RollingPhase.Executing when run.Request.Command.Length == 0 => RollingPhase.Rebooting,
        RollingPhase.Rebooting when !run.Request.Reboots => RollingPhase.Verifying,
        var next => next,
    };
}

/// <summary>
/// Records that the node at which rolling maintenance stopped is back in service. A later maintenance of that node is
/// then not attributed to the stopped run.
/// </summary>
internal sealed record DismissRolling : LogCommand
{
    public static Applied Apply(ClusterState state) => state.Rolling is { HasLeftNodeBehind: true } run
        ? state with { Rolling = run with { Boot = null } }
        : new Applied(state, "No rolling maintenance has left a node behind.");
}

/// <summary>Stops rolling maintenance. A node that is in maintenance stays there, since it may be broken.</summary>
/// <param name="Why">The reason.</param>
internal sealed record StopRolling(string Why) : LogCommand
{
    /// <summary>The command as an operator gives it.</summary>
    public static StopRolling ByOperator { get; } = new("an operator stopped it");

    internal Applied Apply(ClusterState state) => state.Rolling is { IsActive: true } run
        ? state with { Rolling = run with { Problem = Why } }
        : new Applied(state, "No rolling maintenance is running.");
}
