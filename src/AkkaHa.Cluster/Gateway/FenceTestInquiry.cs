using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Gateway;

/// <summary>
/// Runs an operator's fence test. A node never fences itself, and often cannot reach its own BMC, so its peers have the
/// last word on its devices.
/// </summary>
internal sealed class FenceTestInquiry : ReceiveActor
{
    private sealed record PeerAnswered(FenceTestReport? Report);

    // Leaves time to answer before the operator's request times out.
    private const double ShareOfTimeout = 0.9;

    private readonly LocalNode _node;
    private readonly FenceTestRequest _request;
    private readonly ImmutableList<NodeName> _peers;
    private readonly IActorRef _asker;
    private readonly TimeSpan _deadline;
    private readonly List<FenceTestReport> _ofPeers = [];
    private FenceTestReport? _own;
    private int _awaited;

    public FenceTestInquiry(LocalNode node, FenceTestRequest request, ImmutableList<NodeName> peers, IActorRef asker)
    {
        (_node, _request, _peers, _asker) = (node, request, peers, asker);
        _deadline = Now + (((IOperatorRequest)request).Timeout * ShareOfTimeout);
        Receive<FenceTestReport>(OnOwnReport);
        Receive<PeerAnswered>(OnPeerAnswered);
        Receive<ReceiveTimeout>(_ => Context.Stop(Self));
    }

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    protected override void PreStart()
    {
        Context.SetReceiveTimeout(((IOperatorRequest)_request).Timeout);
        if (_request.Node == _node.Self)
            _peers.ForEach(peer => Ask(peer, _request));
        else
            Context.Local(ActorNames.FenceTest).Tell(_request, Self);
    }

    // One peer is enough here: each further login with a wrong password brings a lockout closer.
    private void OnOwnReport(FenceTestReport report)
    {
        _own = report;
        var failed = report.Results.Where(result => result.Node == _node.Self && !result.Works);
        foreach (var device in failed.Select(result => result.Device).Distinct())
            Ask(_peers[0], new FenceTestRequest(null, device));
        AnswerIfComplete();
    }

    private void OnPeerAnswered(PeerAnswered answer)
    {
        _awaited--;
        if (answer.Report is { } report)
            _ofPeers.Add(report);
        AnswerIfComplete();
    }

    private void Ask(NodeName peer, FenceTestRequest request)
    {
        _awaited++;
        var left = _deadline - Now;
        Context.ActorSelection(_node.PathOn(peer, ActorNames.FenceTest))
            .Ask<FenceTestReport>(request, left > _node.Times.StatusTimeout ? left : _node.Times.StatusTimeout)
            .PipeTo(Self, Self, report => new PeerAnswered(report), _ => new PeerAnswered(null));
    }

    private void AnswerIfComplete()
    {
        if (_awaited > 0)
            return;
        var merged = FenceTestReports.Merge(_node.Self, _own, _ofPeers);
        _asker.Tell(merged ?? (object)new CommandRefused($"No other node has tested the devices of {_node.Self}."));
        Context.Stop(Self);
    }
}
