using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using AkkaHa.Core.Leases;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaCluster = Akka.Cluster.Cluster;

namespace AkkaHa.Cluster.Leases;

/// <summary>
/// Shortens the restart lease left by the previous daemon, then starts the actors that manage this node's guests. The
/// long lease is kept until a cluster can grant the next one, because if many daemons restart together, the first may
/// be back long before the others. It must be shortened before this node sends any report.
/// </summary>
internal sealed class RestartLeaseActor : TimedActor
{
    private sealed record CheckDue;

    private sealed record LeaseShortened(string? Problem);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly LocalNode _node;
    private readonly LeaseSettings _settings;
    private readonly ILeaseGuard _guard;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private string? _problem;

    public RestartLeaseActor(LocalNode node, LeaseSettings settings, ILeaseGuard guard, Action start)
    {
        (_node, _settings, _guard) = (node, settings, guard);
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

    protected override void PreStart() => Check();

    private void Check()
    {
        var isMember = AkkaCluster.Get(Context.System).SelfMember.Status == MemberStatus.Up;
        var left = _guard.Until - _node.BootTime();
        if (_settings.IsKept(left, needsNone: _guard.LeaseFreeSince is not null, isMember))
            CheckLater();
        else
            _guard.TakeOverAsync().PipeTo(
                Self, Self, problem => new LeaseShortened(problem),
                cause => new LeaseShortened($"{_node.Self}: {cause.Message}."));
    }

    private void CheckLater() => Timers.StartSingleTimer("look", new CheckDue(), Interval);
}
