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
internal sealed class TakeOverActor : ReceiveActor, IWithTimers
{
    private sealed record Look
    {
        public static Look Instance { get; } = new();
    }

    private sealed record TakenOver(string? Problem);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly NodeContext _node;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private string? _problem;

    public TakeOverActor(NodeContext node, Action start)
    {
        _node = node;
        Receive<Look>(_ => OnLook());
        Receive<TakenOver>(m =>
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
            LookLater();
        });
    }

    /// <inheritdoc />
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc />
    protected override void PreStart() => OnLook();

    private void OnLook()
    {
        var isMember = AkkaCluster.Get(Context.System).SelfMember.Status == MemberStatus.Up;
        var left = _node.LeaseGuard.Until - _node.BootTime();
        if (_node.Lease.IsKept(left, needsNone: _node.LeaseGuard.LeaseFreeSince is not null, isMember))
            LookLater();
        else
            _node.LeaseGuard.TakeOverAsync().PipeTo(
                Self, Self, problem => new TakenOver(problem),
                cause => new TakenOver($"{_node.Self}: {cause.Message}."));
    }

    private void LookLater() => Timers.StartSingleTimer("look", Look.Instance, Interval);
}
