using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Protocol.Lrm;

namespace AkkaHa.Cluster.Crm;

/// <summary>Sends the LRMs the orders that follow from the committed state, and retries until they reply.</summary>
internal sealed class LrmOrders(CrmContext crm, CrmLog log, CrmObserver observer, StateChecks states)
{
    private readonly SentOrders _orders = new(crm.Node.Times.OrderRetry);
    private readonly SentSearches _searches = new(crm.Node.Times.OrderRetry);
    private readonly SentChecks _checks = new();
    private readonly FreezePermits _permits = new();

    /// <summary>Whether an order waits for the voters to confirm its guest's record.</summary>
    public bool IsWithholding { get; private set; }

    public void OnElected()
    {
        foreach (var node in crm.Node.Nodes.Keys)
            crm.TellLrm(node, new ReportRequest(log.Committed.AppliedIndex));
    }

    public void OnDeposed()
    {
        _orders.Clear();
        _searches.Clear();
    }

    public void SendOrders(Observations observed)
    {
        var (committed, auditor) = (log.Committed, observer.Auditor);
        var audited = auditor.Audit(committed, observed);
        var request = new ReportRequest(committed.AppliedIndex);
        foreach (var node in Orders.ToBeAsked(committed, observed).Union(audited))
            crm.TellLrm(node, request with { AuditRound = audited.Contains(node) ? auditor.Round : null });
        foreach (var permit in _permits.Due(committed, observed))
            crm.TellLrm(permit.Session.Node, permit);
        var outstanding = Orders.Outstanding(committed, observed).ToLookup(states.Allows);
        IsWithholding = outstanding[false].Any();
        foreach (var order in _orders.Due(outstanding[true], observed.Now))
            crm.TellLrm(order.Session.Node, order with { Epoch = log.Epoch });
    }

    public void SendSearches(Observations observed, StartProbes probes)
    {
        foreach (var search in _searches.Due(GuestSearch.Open(log.Committed, observed, probes.Searches), observed.Now))
            crm.TellLrm(search.Session.Node, search);
    }

    public void SendSessionUpdates(Observations observed)
    {
        var committed = log.Committed;
        foreach (var session in Orders.ToBeReopened(committed, observed))
            crm.TellLrm(session.Node, new ReopenSession(session));
        foreach (var rule in Disarming.Unacknowledged(committed, observed))
            crm.TellLrm(rule.Session.Node, rule);
        foreach (var session in Orders.Left(committed, observed))
            crm.TellLrm(session.Node, new LeaveAccepted(session));
        foreach (var (session, checks, leftAlone) in _checks.Due(committed, observed.Reports, observed.Now))
            crm.TellLrm(session.Node, new GuestChecks(session, checks) { LeftAlone = leftAlone });
    }
}
