using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using LocalStep = AkkaHa.Core.Node.Step<AkkaHa.Core.Node.LocalManager, AkkaHa.Core.Node.LocalEffect>;

namespace AkkaHa.Core.Node;

/// <summary>
/// The LRM's decisions: which orders to execute, and what to report about the guests on this node. It refuses orders
/// for another session, and tokens that are not above the highest that it knows for the resource.
/// </summary>
/// <param name="Session">Its session. The known tokens are lost when it ends.</param>
internal sealed partial record LocalManager(Session Session)
{
    private ImmutableSortedDictionary<ResourceId, Order> Waiting { get; init; } =
        ImmutableSortedDictionary<ResourceId, Order>.Empty;

    /// <summary>The report of each resource that is alive here or has had an order in this session.</summary>
    public ImmutableSortedDictionary<ResourceId, GuestReport> Guests { get; private init; } =
        ImmutableSortedDictionary<ResourceId, GuestReport>.Empty;

    /// <summary>Whether every order is refused, since the node is about to leave.</summary>
    public bool IsClosed { get; private init; }

    /// <summary>Whether the node is leaving: no guest is alive here, and none can be started any more.</summary>
    public bool IsLeaving { get; private init; }

    /// <summary>The guests that the CRM last listed as ignored, disabled or removed.</summary>
    public ImmutableSortedSet<ResourceId> LeftAlone { get; init; } = [];

    private long LastDrill { get; init; }

    private bool IsLeaveDeferred { get; init; }

    /// <summary>Whether HA must not act on a guest.</summary>
    public bool LeavesAlone(ResourceId id, bool isArmed) => !isArmed || LeftAlone.Contains(id);

    /// <summary>Whether a CRM message is for this session, and the node is not about to leave.</summary>
    public bool Accepts(Session session) => session == Session && !IsClosed;

    /// <summary>
    /// The guests to which a CRM message about health checks applies; none if it is for another session.
    /// </summary>
    public IEnumerable<ResourceId> Checked(Session session) =>
        session == Session ? Guests.Values.Where(g => !g.IsReleased).Select(g => g.Id) : [];

    /// <summary>
    /// Whether to inject a drill's fault. A repeated request is ignored, since its fault has ended by itself by then.
    /// Only storage faults can be requested again.
    /// </summary>
    public (LocalManager Next, bool IsStruck) InjectFault(DrillFault fault) =>
        !Accepts(fault.Session) ? (this, false)
        : fault.Kind == DrillKind.Storage ? (this, true)
        : (this with { LastDrill = Math.Max(LastDrill, fault.Drill) }, fault.Drill > LastDrill);

    public IEnumerable<ResourceDefinition> RemovedButAlive(ClusterState committed) =>
        from resource in committed.Resources.Values
        where resource.Removed && Guests.GetValueOrDefault(resource.Id) is { IsReleased: false }
        select resource.Definition;

    public LocalStep Take(Order order)
    {
        if (IsClosed
            || order.Session != Session
            || !order.IsDue(TokenOf(order.Id), Guests.GetValueOrDefault(order.Id)?.State ?? GuestState.Stopped))
            return Do(new LocalEffect.Report());
        bool IsNoNewerThan(Order other) => order.Token < other.Token
            || (order.Token == other.Token && order.GetType() == other.GetType() && order.Epoch <= other.Epoch);
        if (Waiting.TryGetValue(order.Id, out var waiting) && IsNoNewerThan(waiting))
        {
            // A restarted lease actor has lost the request. One that still has it ignores the duplicate.
            return order.Token == waiting.Token ? Do(new LocalEffect.AskForLease(order)) : Do();
        }

        // The order is in the log, so this boot was admitted. Only the voters know whether it still is, and whether
        // another CRM leads by now.
        return order is Order.Start or Order.Receive or Order.Continue or Order.Resume
            ? (this with { Waiting = Waiting.SetItem(order.Id, order) }).Do(new LocalEffect.AskForLease(order))
            : (this with { Waiting = Waiting.Remove(order.Id) }).Do(new LocalEffect.CarryOut(order));
    }

    /// <summary>
    /// A migration's source has handed its guest over. The order to receive it has already had a lease round.
    /// </summary>
    public LocalStep Take(SourceLeft notice) =>
        Accepts(notice.Session) && Guests.ContainsKey(notice.Id) ? Do(new LocalEffect.Arrived(notice)) : Do();

    /// <summary>The lease round that an order was waiting for has ended.</summary>
    /// <param name="id">The resource.</param>
    /// <param name="token">The token of the order.</param>
    /// <param name="promised">The highest epoch that a voter has promised.</param>
    /// <param name="problem">Why nothing may be started here; null if it may.</param>
    public LocalStep OnLeaseRound(ResourceId id, Token token, Epoch promised, string? problem)
    {
        if (IsClosed || !Waiting.TryGetValue(id, out var order) || order.Token != token)
            return Do();
        var next = this with { Waiting = Waiting.Remove(id) };
        // A duplicate: this order or a newer one has been executed since, and its result must stand.
        if (!order.IsAbove(TokenOf(id)))
            return next.Do();
        if (problem is null)
        {
            // A void order is not a failure. The CRM of the higher epoch repeats it if it still applies.
            if (promised > order.Epoch)
                return next.Do(new LocalEffect.WriteLog(
                    $"ignoring the order of epoch {order.Epoch} for {id}: epoch {promised} was promised"));
            return ClaimedBy(order, Guests.GetValueOrDefault(id)) is { } claimed
                ? next.Do(new LocalEffect.CarryOut(order), new LocalEffect.Claim(claimed, token))
                : next.Do(new LocalEffect.CarryOut(order));
        }

        var uuid = order switch
        {
            Order.Start start => start.Definition.Uuid,
            Order.Receive receive => receive.Definition.Uuid,
            _ => (Guid?)null,
        };
        // Nothing was begun here, so the guest can be tried elsewhere. An order that needs a local copy will be
        // repeated.
        if (uuid is { } known && Guests.GetValueOrDefault(id) is not { IsReleased: false })
            next = next.With(new GuestReport(id, known, GuestState.Failed, token, problem) { Cause = FailureCause.Dependency });
        return next.Do(
            new LocalEffect.WriteLog($"the order for {id} was not executed: {problem}", IsWarning: true),
            new LocalEffect.Report());
    }

    /// <summary>
    /// A guest's state has changed. Regardless of the order, an incoming copy keeps waiting, and a held guest or a
    /// source that a manual migration has paused stays paused.
    /// </summary>
    public LocalStep Change(GuestReport guest)
    {
        var known = Guests.GetValueOrDefault(guest.Id);
        var staysPaused = !guest.IsReleased && known?.Standstill is Standstill.Leaving or Standstill.Held;
        var isSameCopy = !guest.IsReleased && known is { IsReleased: false };
        var presumed = guest.State == GuestState.Running ? Presumed : Presumed.Remove(guest.Id);
        var gone = guest.IsReleased || guest.State == GuestState.Starting ? SeemingGone.Remove(guest.Id) : SeemingGone;
        // This report may have crossed a scan that found the incoming copy running. The next scan decides.
        var arriving = guest.State != GuestState.Incoming ? Arriving.Remove(guest.Id)
            : known?.State == GuestState.Running ? Arriving.Add(guest.Id)
            : Arriving;
        return (this with { Arriving = arriving, Presumed = presumed, SeemingGone = gone })
            .With(guest with
            {
                Standstill = staysPaused ? known!.Standstill : guest.Standstill,
                Operation = isSameCopy ? known!.Operation : null,
                Writes = isSameCopy ? known!.Writes : WriteFailure.None,
                ShowsWriteErrors = isSameCopy && known!.ShowsWriteErrors,
                StorageContact = isSameCopy ? known!.StorageContact : StorageContact.Unknown,
                KnowsNoCopy = guest.KnowsNoCopy || gone.Contains(guest.Id),
            })
            .Do(new LocalEffect.Report())
            .Then(m => m.IsLeaveDeferred ? m.Leave() : m.Do());
    }

    public LocalStep OnExit(GuestExit exit)
    {
        var next = this with { ExitedDuringScan = ExitedDuringScan.Add(exit.ProcessId) };
        return exit.Id is { } id && Guests.ContainsKey(id) ? next.Do(new LocalEffect.Exited(id, exit)) : next.Do();
    }

    /// <summary>The definition for the ownership records of a guest that the order finds running.</summary>
    private static ResourceDefinition? ClaimedBy(Order order, GuestReport? guest) => (order, guest) switch
    {
        (Order.Start { ClaimsDisks: true } start, { State: GuestState.Running }) => start.Definition,
        (Order.Resume resume, { State: GuestState.Running }) => resume.RunsAs,
        (Order.Continue arrived, { IsHandedOver: true, IsReleased: false }) => arrived.Definition,
        _ => null,
    };

    private Token TokenOf(ResourceId id) => Guests.GetValueOrDefault(id)?.Token ?? Token.None;

    private LocalManager With(GuestReport guest) => this with { Guests = Guests.SetItem(guest.Id, guest) };

    private LocalStep Do(params ImmutableList<LocalEffect> effects) => new(this, effects);
}
