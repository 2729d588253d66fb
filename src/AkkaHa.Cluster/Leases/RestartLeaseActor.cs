using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using AkkaCluster = Akka.Cluster.Cluster;

namespace AkkaHa.Cluster.Leases;

/// <summary>
/// Shortens the restart lease left by the previous daemon, then starts the actors that manage this node's guests. The
/// long lease is kept until a cluster can grant the next one, because if many daemons restart together, the first may
/// be back long before the others. It must be shortened before this node sends any report.
/// </summary>
internal sealed class RestartLeaseActor : ReceiveActor, IWithTimers
{
    private sealed record CheckDue
    {
        public static CheckDue Instance { get; } = new();
    }

    private sealed record LeaseShortened(string? Problem);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly NodeContext _node;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private string? _problem;

    public RestartLeaseActor(NodeContext node, Action start)
    {
        _node = node;
        Receive<CheckDue>(_ => Check());
        Receive<LeaseShortened>(m =>
        {
            if (m.Problem is null)
            {
                start();
                Context.Stop(Self);
                return;
            }

            if (_problem != m.Problem)
                _log.Error("{0} Retrying; this node does not report its guests until that succeeds.", m.Problem);
            _problem = m.Problem;
            CheckLater();
        });
    }

    /// <inheritdoc />
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc />
    protected override void PreStart() => Check();

    private void Check()
    {
        var isMember = AkkaCluster.Get(Context.System).SelfMember.Status == MemberStatus.Up;
        var left = _node.LeaseGuard.Until - _node.BootTime();
        if (_node.Lease.IsKept(left, needsNone: _node.LeaseGuard.LeaseFreeSince is not null, isMember))
            CheckLater();
        else
            _node.LeaseGuard.TakeOverAsync().PipeTo(
                Self, Self, problem => new LeaseShortened(problem),
                cause => new LeaseShortened($"{_node.Self}: {cause.Message}."));
    }

    private void CheckLater() => Timers.StartSingleTimer("look", CheckDue.Instance, Interval);
}
