using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Oracles;

/// <summary>
/// L3: a guest that should run and has not been able to write for a minute has a problem in the list, and a healed
/// cluster has none. The oracle reads the machines, and the answers that the simulated operator gets.
/// </summary>
internal sealed class ProblemOracle(OracleBoard board, SimulatedWorld world)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    // Healing does not undo what an operator has chosen, or has to inspect. A crash loop is listed for minutes, and
    // a failed release of NFS locks until one succeeds.
    private static readonly ProblemKind[] _outlastHealing =
    [
        ProblemKinds.GuestIgnored, ProblemKinds.NoSpareVote, ProblemKinds.VoteMismatch, ProblemKinds.NoFencing,
        ProblemKinds.FalseProof, ProblemKinds.FenceDeviceDistrusted, ProblemKinds.UntrackedGuests,
        ProblemKinds.GuestCrashing, ProblemKinds.GuestUnprotected, ProblemKinds.NfsLockDelay,
        ProblemKinds.NoRoom, ProblemKinds.RanTwice,
    ];

    private Dictionary<ResourceId, TimeSpan> _haltedSince = [];
    private (Epoch Epoch, TimeSpan Since) _crm;
    private TimeSpan _nextPoll;

    public static Problem? LeftAfterHealing(StatusReply status, ClusterState state)
    {
        var problems = ProblemList.Of(status);
        // A distrusted device also fails its tests until an operator confirms the repair.
        var distrusted = problems.Where(p => p.Kind == ProblemKinds.FenceDeviceDistrusted).Select(p => p.Subject);
        return problems.Find(problem =>
            !_outlastHealing.Contains(problem.Kind) && !distrusted.Contains(problem.Subject) && !IsSuspicion(problem));

        // A guest stays a suspect for longer than a run waits.
        bool IsSuspicion(Problem problem) => state.Resources.Values.Any(guest =>
            guest.Suspicion?.RecoveredAt is { } at && Suspects.ProblemOf(guest, at)?.Key == problem.Key);
    }

    public void Poll()
    {
        if (world.Elapsed < _nextPoll)
            return;
        _nextPoll = world.Elapsed + Interval;
        board.QuietDay?.Poll();
        _haltedSince = board.State.Resources.Values.Where(guest => guest.IsWanted).Select(guest => guest.Id)
            .Except(Writers()).ToDictionary(id => id, id => _haltedSince.GetValueOrDefault(id, world.Elapsed));
    }

    public void Shown(StatusReply status)
    {
        // A stale status is itself listed as a problem.
        if (status.IsStale)
            return;
        _crm = status.Epoch == _crm.Epoch ? _crm : (status.Epoch, world.Elapsed);
        // A new CRM has to see a pause last again.
        if (world.Elapsed - _crm.Since < Limit / 2)
            return;
        foreach (var (id, _) in _haltedSince.Where(halted => world.Elapsed - halted.Value >= Limit))
        {
            board.Checked();
            if (status.Resources.Find(guest => guest.Id == id) is { Requested: "started" } shown
                && !Writers().Contains(id)
                && !ProblemList.Of(status).Exists(p => p.Subject == $"{id}" || p.Subject == shown.Node?.Value))
                board.Violated("L3", $"{id} has not written for a minute, and no problem names it or its node. "
                    + $"It is shown as {shown.Actual} on {shown.Node}: {shown.Reason}. The problems: "
                    + string.Join("; ", ProblemList.Of(status).Select(p => $"{p.Subject}: {p.Text}")));
        }
    }

    private IEnumerable<ResourceId> Writers() =>
        from machine in world.Machines.Values
        where !machine.IsPaused && (!world.Settings.HasStorage || machine.Storage == StorageState.Healthy)
        from guest in machine.Guests.Values
        where guest.CanWrite
        select guest.Id;
}
