using AkkaHa.Core.Decisions;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Devices.Events;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Oracles;

/// <summary>
/// A6: on a day of routine work no guest is killed or counted as crashed, no node is lost, each alert is about
/// something that has happened to the machines, and a drill's duration is the true one.
/// </summary>
internal sealed class QuietDayOracle(OracleBoard board, SimulatedWorld world)
{
    // A problem's alert follows its cause by two failed probes, fail-after and the alert's own delay.
    private static readonly TimeSpan AlertDelay = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan DurationTolerance = TimeSpan.FromSeconds(2);

    private readonly List<StoredEvent> _earlier = [];
    private TimeSpan? _storageLostAt;
    private TimeSpan? _skewedAt;
    private TimeSpan _struckAt;
    private bool _hasShutDown;

    public void Poll()
    {
        var machines = world.Machines.Values;
        if (machines.Any(machine => machine.Storage != StorageState.Healthy))
            _storageLostAt = world.Elapsed;
        if (machines.Max(m => m.ClockSkew) - machines.Min(m => m.ClockSkew) > ClockReadings.MaxSkew)
            _skewedAt = world.Elapsed;
    }

    public void Killed(Machine machine, Guest guest, string how)
    {
        board.Checked();
        if (guest.State == RunState.Running)
            board.Violated("A6", $"{machine.Name} has killed {guest.Id} on a quiet day: {how}.");
    }

    // Its guests then survive only a restart that is shorter than an ordinary lease.
    public void HasNoRestartLease(Machine machine) =>
        board.Violated("A6", $"{machine.Name} has got no lease for its restart on a quiet day.");

    public void Committed(LogCommand command)
    {
        board.Checked();
        switch (command)
        {
            case LoseNode loss:
                board.Violated("A6", $"{loss.Boot.Node} is lost on a quiet day: {loss.Reason}.");
                break;
            case ReleaseGuest { Cause: ReleaseCause.Died } exit:
                board.Violated("A6", $"{exit.Id} counts as crashed on a quiet day: {exit.Reason}.");
                break;
            case BeginShutdown:
                _hasShutDown = true;
                break;
            case StepDrill { Phase: DrillPhase.Struck } when board.State.OpenDrill is { StruckAt: null }:
                _struckAt = world.Elapsed;
                break;
            case StepDrill { RecoveredAt: { } at }
                when board.State.OpenDrill is { RecoveredAt: null, StruckAt: { } struck }:
                CheckDuration(at - struck, world.Elapsed - _struckAt);
                break;
            default:
                break;
        }
    }

    public void Alerted(StoredEvent alert)
    {
        board.Checked();
        var isTrue = alert.Kind switch
        {
            EventKinds.ClusterShutdown => _hasShutDown,
            EventKinds.Problem => IsRecent(alert.Subject == Problem.WholeCluster ? _skewedAt : _storageLostAt),
            EventKinds.ProblemCleared => _earlier.Exists(earlier => Names(earlier, alert.Subject)),
            _ => false,
        };
        _earlier.Add(alert);
        if (!isTrue)
            board.Violated("A6", $"The alert {alert.Kind} is false: {alert.Text}");
    }

    // Many problems of one kind share an alert.
    private static bool Names(StoredEvent alert, string subject) =>
        alert.Subject == subject || alert.Text.Contains(subject, StringComparison.Ordinal);

    private bool IsRecent(TimeSpan? cause) => world.Elapsed - cause < AlertDelay;

    private void CheckDuration(TimeSpan reported, TimeSpan actual)
    {
        if ((reported - actual).Duration() > DurationTolerance + (actual * world.Settings.ClockDrift))
            board.Violated("A6", $"A drill that took {actual} is said to have taken {reported}.");
    }
}
