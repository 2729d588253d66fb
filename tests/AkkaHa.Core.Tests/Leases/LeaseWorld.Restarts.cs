using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.Leases;

/// <summary>
/// Clean daemon restarts: the daemon announces the restart and gets a restart lease, and its successor returns to short
/// leases.
/// </summary>
internal sealed partial class LeaseWorld
{
    private readonly List<NodeReport> _firstReports = [];

    /// <summary>Whether daemons are occasionally restarted.</summary>
    public bool Restarts { get; init; }

    /// <summary>How often a restart lease was held.</summary>
    public int LongLeases { get; private set; }

    private void RestartDaemon(Host host)
    {
        if (host.Terms.IsRestarting && host.AsksFrom < TimeSpan.MaxValue)
        {
            Tell($"the daemon of {host.Boot} has ended");
            host.AsksFrom = TimeSpan.MaxValue;
            return;
        }

        var isEnding = !host.Terms.IsRestarting;
        host.Terms = isEnding ? _terms with { NodeTtl = _terms.NodeTtl * 3, RestartsAt = host.Clock.At(_now) } : _terms;
        if (isEnding)
        {
            host.Holder = host.Holder with { Restart = host.Terms };
        }
        else
        {
            // Before it reports anything, the next daemon shortens the lease to its own terms.
            var longest = host.Clock.At(_now) + _terms.NodeTtl;
            host.Until = host.Until < longest ? host.Until : longest;
            host.Holder = new LeaseHolder(host.Boot, _terms.NodeTtl);
            host.AsksFrom = _chance.OneIn(2) ? _now : _now + (_terms.NodeTtl * 2);
            _aliveUntil[host.Boot] = host.Clock.Real(host.Until + (2 * _terms.WatchdogTimeout));
        }

        _firstReports.Add(NextSession(host));
        Tell($"the daemon of {host.Boot} {(isEnding ? "is to be restarted" : "is there again")}: {host.Session}");
    }

    /// <summary>Reports arrive late, including those of earlier sessions.</summary>
    private void WelcomeSessions(VoterNode voter)
    {
        foreach (var report in _firstReports.TakeLast(4).Where(_ => _chance.OneIn(2)).ToList())
        {
            if (!voter.Committed.Nodes.TryGetValue(report.Session.Node, out var node) || node.Admitted != report.Session.Boot || node.Condition != NodeCondition.Online)
                continue;
            if (node.Session != report.Session)
                Propose(voter, node.Terms == report.Terms ? new OpenSession(report) : new AdmitBoot(report));
            else if (_chance.OneIn(2))
                Propose(voter, new LoseNode(report.Session.Boot, "for the test"));
        }
    }
}
