using Akka.Actor;
using AkkaHa.Core.Leases;
using AkkaHa.Devices.Fencing.SelfFence;

namespace AkkaHa.Cluster.Leases;

/// <summary>
/// Grants leases for one voter (<see cref="GrantLedger"/>). It never waits for a disk, so a slow disk cannot cost a
/// node its lease. It also answers non-members, and grants nothing until its replica has sent the lease roster.
/// </summary>
internal sealed class GrantActor : ReceiveActor
{
    private readonly LocalNode _node;
    private readonly LeaseSettings _settings;
    private readonly ILeaseGuard _guard;
    private GrantLedger _ledger;

    public GrantActor(LocalNode node, LeaseSettings settings, ILeaseGuard guard)
    {
        (_node, _settings, _guard) = (node, settings, guard);
        _ledger = new GrantLedger(node.Self, node.BootTime());
        Receive<LeaseRosterChanged>(m => _ledger = _ledger.Follow(m.Roster, _node.BootTime()));
        Receive<LeaseRequest>(request =>
        {
            (_ledger, var answer) = _ledger.Ask(request, _node.BootTime());
            var deniedAsOf = answer.IsGranted ? null : _guard.Freeze?.Heartbeat?.FinalDenialOf(request.Boot.Node);
            Sender.Tell(answer with { DeniedAsOf = deniedAsOf });
        });
        Receive<BoundQuestion>(question =>
        {
            var answer = _ledger.Ask(question, _settings, _node.BootTime());
            Sender.Tell(_guard.Freeze?.Heartbeat?.Complete(answer, _ledger.EntryOf(question), _settings) ?? answer);
        });
    }

    protected override void PreStart() => Context.Local(ActorNames.Replica).Tell(LeaseRosterRequest.Instance);
}
