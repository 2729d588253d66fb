using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <content>What it sees, and what it answers to those who ask.</content>
public sealed partial class CrmActor
{
    private static CommandRefused NoCrm { get; } = new("no CRM leads now; try again in a moment");

    private object Answer(Func<ClusterState, object> answer) =>
        HasAuthority ? answer(_leadership!.Committed) : NoCrm;

    private Observations Seen() => _seen with
    {
        Now = Now,
        Clock = Context.System.Scheduler.Now,
        HostUptime = _node.BootTime(),
        HasJustResumed = _node.BootTime() - _node.LeaseGuard.Freeze?.Notices.FrozenAt < _node.Manager.ReturnGrace,
        PausedMoves = _movePauses.Running(Now),
        Duplicated = _auditor.Duplicated(_leadership?.Projected ?? ClusterState.Empty, _seen.Reports),
        Unexpected = _auditor.Unexpected,
        Epoch = _leadership?.Leader.Epoch ?? Epoch.None,
    };

    private Dictionary<NodeName, string> Progress() => _fenceProgress.Keys.Union(_boundProgress.Keys).ToDictionary(
        n => n, n => string.Join("; ", new[] { _fenceProgress.GetValueOrDefault(n, ""), _boundProgress.GetValueOrDefault(n, "") }.Where(t => t.Length > 0)));

    private ClusterStatus Status()
    {
        var state = _leadership?.Committed ?? ClusterState.Empty;
        return StatusReport.Of(_node, state, _view, _node.Self, Seen(), Progress(), SilentVoters) with
        {
            Epoch = _leadership?.Leader.Epoch ?? Epoch.None,
            IsStale = !HasAuthority,
            WaitsFor = _campaigns.WaitsFor(_leadership?.Leader, Now),
        };
    }
}
