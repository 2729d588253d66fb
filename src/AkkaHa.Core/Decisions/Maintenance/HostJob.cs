using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Maintenance;

/// <summary>A node's part in a step of rolling maintenance. It is sent repeatedly, and runs at most once.</summary>
/// <param name="Id">Identifies the step, even if a restore reuses its log index.</param>
/// <param name="Boot">The only boot that may run it.</param>
/// <param name="Phase">Checking validates the configuration; executing and rebooting run a command.</param>
/// <param name="Command">The name of the maintenance command; empty for none.</param>
/// <param name="Reboots">Whether the run includes a reboot.</param>
/// <param name="AllowsDowntime">Whether unmanaged guests may go down with the host.</param>
internal sealed record HostJob(
    long Id, Boot Boot, RollingPhase Phase, string Command, bool Reboots, bool AllowsDowntime = false)
{
    /// <summary>A delayed message must not reboot a node twice, or one whose guests have returned.</summary>
    internal bool MayRunOn(Boot boot, IEnumerable<GuestReport> guests) =>
        boot == Boot && (Phase == RollingPhase.Checking || guests.All(guest => guest.IsReleased));

    internal static long IdOf(RollingRun run) => run.Request.At.UtcTicks + run.Step;

    /// <summary>The job of the current step; null if it has none.</summary>
    internal static HostJob? Due(ClusterState state, RollingRun run) =>
        run.Phase is RollingPhase.Checking or RollingPhase.Executing or RollingPhase.Rebooting
        && (run.Boot ?? state.Nodes[run.Node].Admitted) is { } boot
            ? new HostJob(IdOf(run), boot, run.Phase, run.Request.Command, run.Request.Reboots, run.Request.AllowsDowntime)
            : null;
}

/// <summary>A job has ended.</summary>
/// <param name="Id">The job.</param>
/// <param name="Failure">Why it failed; null if it succeeded.</param>
internal sealed record HostJobResult(long Id, string? Failure);
