using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Finds, checks and adds unmanaged guests through the gateway, as <c>akkaha add</c> does.</summary>
internal sealed class AutoProtectEffects(CrmContext crm, CrmLog log, CrmObserver observer)
{
    public sealed record Scanned(FoundGuestsReport? Report);
    public sealed record Checked(ImmutableList<AddResource> Guests, ReadinessReport? Report);
    public sealed record Submitted(Checked Batch, string? Refusal);

    private TimeSpan? _scannedAt;
    private bool _isBusy;

    public AutoProtection Guests { get; private set; } = new();

    private bool MayAct => observer.MayDecide && AutoProtection.IsActive(log.Projected);

    public void OnTick()
    {
        var interval = AutoProtection.ScanInterval(log.Committed.Options);
        if (interval is null && _scannedAt is not null && !_isBusy)
            (Guests, _scannedAt) = (new(), null);
        if (interval is null || _isBusy || crm.Now - _scannedAt < interval || !MayAct)
            return;

        _scannedAt = crm.Now;
        Ask(FoundGuestsRequest.Instance, reply => new Scanned(reply as FoundGuestsReport));
    }

    public void OnScanned(Scanned scan)
    {
        _isBusy = false;
        if (!MayAct || scan.Report is not { } report)
            return;
        var due = Guests.Scanned(log.Projected, report.Selection(log.Projected.Resources.Values), crm.Now);
        var check = new ReadinessRequest(due.ConvertAll(add => add.Definition));
        if (!due.IsEmpty)
            Ask(check, reply => new Checked(due, reply as ReadinessReport));
    }

    public void OnChecked(Checked batch)
    {
        _isBusy = false;
        if (!MayAct || batch is not ([var add, ..], { } report) || !log.Projected.Options.AutoProtect)
            return;

        var checks = report.Nodes.Select(node => (node.Node, node.CannotRun.GetValueOrDefault(add.Definition.Id)));
        if (AutoProtection.Refusal(log.Projected, add, checks, observer.Current(), crm.Settings.Placement) is { } refusal)
        {
            OnSubmitted(new(batch, refusal));
            return;
        }

        Ask(
            new Submit(add) { TakesOver = true, By = $"auto-protect@{crm.Node.Self}" },
            reply => new Submitted(batch, (reply as CommandRefused)?.Reason));
    }

    public void OnSubmitted(Submitted result)
    {
        Guests.Attempted(result.Batch.Guests[0], result.Refusal, crm.Now);
        OnChecked(result.Batch with { Guests = result.Batch.Guests.RemoveAt(0) });
    }

    private void Ask(IOperatorRequest request, Func<object, object> answered)
    {
        _isBusy = true;
        crm.Actor.Local(ActorNames.Gateway).Ask<object>(request, request.Timeout)
            .PipeTo(crm.Self, crm.Self, answered, cause => answered(new CommandRefused(cause.Message)));
    }
}
