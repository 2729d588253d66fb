using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.Leases;

/// <summary>
/// The cluster is disarmed and armed again. Both the notifications and the boots' reports may arrive late or twice.
/// </summary>
internal sealed partial class LeaseWorld
{
    private long _sequence;

    /// <summary>Whether the cluster is occasionally disarmed.</summary>
    public bool Disarms { get; init; }

    /// <summary>How often a boot ran lease-free, and how often it reported that it no longer does.</summary>
    public int LeaseFree { get; private set; }

    /// <summary>How often a boot returned to running under a lease.</summary>
    public int Rearmed { get; private set; }

    private void ManageArming(VoterNode voter)
    {
        if (!Disarms)
            return;
        if (_chance.OneIn(voter.Committed.IsArmed ? 25 : 10))
            Propose(voter, new SetArmed(!voter.Committed.IsArmed, "for the test"));
        foreach (var host in _hosts)
        {
            if (voter.Committed.Nodes.TryGetValue(host.Name, out var node) && node.IsOnline && node.Admitted == host.Boot && node.Session != host.Session)
                Propose(voter, new OpenSession(Report(host)));
            if (_chance.OneIn(3))
                SendReport(host);
        }

        var seen = new Observations
        {
            Now = _now,
            LeadingSince = TimeSpan.Zero,
            Members = [.. _hosts.Select(h => h.Name)],
            Reports = voter.Reports.ToImmutableSortedDictionary(),
        };
        foreach (var rule in Disarming.Unacknowledged(voter.Committed, seen))
            Send(rule.Session.Node.Value, rule, voter.Name.Value);
        foreach (var command in Disarming.Decide(voter.Committed, seen))
            Propose(voter, command);
    }

    private void Follow(Host host, LeaseRule rule)
    {
        if (rule.Session != host.Session)
            return;
        if (!rule.IsArmed && rule.Index >= host.ArmedAt)
        {
            Tell($"{host.Boot} lives without a lease by {rule.Index}");
            LeaseFree++;
            host.LeaseFreeSince = Math.Max(host.LeaseFreeSince ?? -1, rule.Index);
        }
        else if (rule.IsArmed && !(host.LeaseFreeSince > rule.Index))
        {
            if (host.LeaseFreeSince is not null)
            {
                // It has just granted itself a lease, which may have been the watchdog's last feed.
                var dead = host.Clock.Real(host.Clock.At(_now) + _terms.NodeTtl + (2 * _terms.WatchdogTimeout));
                _aliveUntil[host.Boot] = dead > _aliveUntil[host.Boot] ? dead : _aliveUntil[host.Boot];
                Tell($"{host.Boot} goes by its lease again by {rule.Index}");
            }

            (host.LeaseFreeSince, host.ArmedAt) = (null, Math.Max(host.ArmedAt, rule.Index));
        }

        SendReport(host);
    }

    private void SendReport(Host host)
    {
        foreach (var voter in _voters)
            Send(voter.Name.Value, Report(host), host.Name.Value);
    }

    /// <summary>
    /// The daemon restarts. It knows what is in its file, but not the messages that its predecessor received.
    /// </summary>
    private NodeReport NextSession(Host host)
    {
        host.Sessions++;
        host.ArmedAt = -1;
        return Report(host);
    }

    private void Count(LogCommand command) => Rearmed += command is RearmBoot ? 1 : 0;
}
