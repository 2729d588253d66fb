using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using AkkaCluster = Akka.Cluster.Cluster;

namespace AkkaHa.Cluster.Leases;

/// <summary>
/// Starts what looks after the guests of this node. Where the daemon before left them a lease for its restart, that one is to last until a cluster is there that
/// grants the next: of many daemons that are restarted at once, the first may be back long before the others. It is cut before anything is told of this node.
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

    /// <summary>Begins to look for the cluster.</summary>
    /// <param name="node">The node.</param>
    /// <param name="start">Starts the actors; called once.</param>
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
        if (_node.Lease.IsKept(_node.LeaseGuard.Until - _node.BootTime(), needsNone: _node.LeaseGuard.LeaseFreeSince is not null, isMember))
            LookLater();
        else
            _node.LeaseGuard.TakeOverAsync().PipeTo(Self, Self, problem => new TakenOver(problem), cause => new TakenOver($"{_node.Self}: {cause.Message}."));
    }

    private void LookLater() => Timers.StartSingleTimer("look", Look.Instance, Interval);
}
