using AkkaHa.Cluster;
using AkkaHa.Cluster.Drivers;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Persistence;

namespace AkkaHa.Simulation.World;

/// <summary>Runs the real checks of a node as a failover target, on a simulated machine.</summary>
internal sealed class StandbyChecks
{
    private readonly ReadinessMonitor _readiness;
    private readonly StandbyMonitor _standby;
    private readonly bool _runsGuests;

    public StandbyChecks(Machine machine, Daemon daemon, IEnumerable<SimulatedDriver> drivers, TimeProvider time)
    {
        Task<object> Ask(object request, TimeSpan timeout, CancellationToken stop)
        {
            var reply = new TaskCompletionSource<object>();
            _ = daemon.Ask(request, answer => reply.TrySetResult(answer));
            return reply.Task.WaitAsync(timeout, time, stop);
        }

        var node = new DriverContext(machine.Name, [], Ask, _ => { }, time) { DataDirectory = "/var/lib/akkaha" };
        _runsGuests = !daemon.Settings.Self.IsArbiter;
        _readiness = new(node, daemon.VmHost, disks: null, liveMoves: null);
        var reporting = drivers.Where(_ => _runsGuests).ToDictionary(d => d.Kind, d => (IDriverReports)d);
        _standby = new(node, reporting, () => _readiness.Guests)
        {
            Thread = new("standby-check") { Start = call => call() },
            WriteFailure = directory =>
                machine.Disk.Health is DiskHealth.Full or DiskHealth.Broken ? $"{directory} cannot be written" : null,
        };
    }

    public IEnumerable<Problem> Problems => _standby.Outages.Any() ? _standby.Outages : _standby.FailedTrials;

    public void Start()
    {
        _ = _standby.RunAsync(CancellationToken.None);
        if (_runsGuests)
            _ = _readiness.RunAsync(CancellationToken.None);
    }

    public NodeContext AddTo(NodeContext node) => node with
    {
        CannotRun = () => _readiness.CannotRun,
        Standby = () => _standby.Status with { Doubts = _readiness.Doubts, CheckAge = _readiness.CheckAge },
    };
}
