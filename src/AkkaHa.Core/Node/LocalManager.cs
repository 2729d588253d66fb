using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using LocalStep = AkkaHa.Core.Node.Step<AkkaHa.Core.Node.LocalManager, AkkaHa.Core.Node.LocalEffect>;

namespace AkkaHa.Core.Node;

/// <summary>
/// What the local resource manager decides: which orders are carried out, and what is said of the guests that live here. It refuses orders for another
/// session, and tokens that are not above the highest one it knows for the resource.
/// </summary>
/// <param name="Session">Its session: with it go the tokens that it knew.</param>
internal sealed partial record LocalManager(Session Session)
{
    private ImmutableSortedDictionary<ResourceId, Order> Waiting { get; init; } = ImmutableSortedDictionary<ResourceId, Order>.Empty;

    /// <summary>What is known of each resource that lives here or was ordered about in this session.</summary>
    public ImmutableSortedDictionary<ResourceId, GuestReport> Guests { get; private init; } = ImmutableSortedDictionary<ResourceId, GuestReport>.Empty;

    /// <summary>Whether every order is refused, since the node is about to leave.</summary>
    public bool IsClosed { get; private init; }

    /// <summary>Whether the node leaves: nothing lives here, and nothing can be started any more.</summary>
    public bool IsLeaving { get; private init; }

    /// <summary>The guests that are ignored, disabled or removed, as the CRM has said last.</summary>
    public ImmutableSortedSet<ResourceId> LeftAlone { get; init; } = [];

    private long StruckFor { get; init; }

    private bool IsLeaveDeferred { get; init; }

    /// <summary>Whether HA is to keep its hands off a guest.</summary>
    public bool LeavesAlone(ResourceId id, bool isArmed) => !isArmed || LeftAlone.Contains(id);

    /// <summary>Whether what the CRM says to a session is for this one, and the daemon is not about to end.</summary>
    public bool Heeds(Session session) => session == Session && !IsClosed;

    /// <summary>The guests whose health is looked after as the CRM says to a session; none where that is not this one.</summary>
    public IEnumerable<ResourceId> Checked(Session session) => session == Session ? Guests.Values.Where(g => !g.IsReleased).Select(g => g.Id) : [];

    /// <summary>This node is to break something of its own for a drill. What it broke has ended by itself when a second word of the same drill comes; storages alone can be told again.</summary>
    /// <returns>Whether it does so.</returns>
    public (LocalManager Next, bool IsStruck) Strike(DrillBlow blow) =>
        !Heeds(blow.Session) ? (this, false)
        : blow.Kind == DrillKind.Storage ? (this, true)
        : (this with { StruckFor = Math.Max(StruckFor, blow.Drill) }, blow.Drill > StruckFor);

    /// <summary>The guests that were taken out of HA's care and live on here.</summary>
    public IEnumerable<ResourceDefinition> LetGo(ClusterState committed) =>
        from resource in committed.Resources.Values
        where resource.Removed && Guests.GetValueOrDefault(resource.Id) is { IsReleased: false }
        select resource.Definition;

    /// <summary>The CRM gives an order.</summary>
    public LocalStep Take(Order order)
    {
        if (IsClosed || order.Session != Session || !order.IsDue(TokenOf(order.Id), Guests.GetValueOrDefault(order.Id)?.State ?? GuestState.Stopped))
            return Do(new LocalEffect.Report());
        if (Waiting.TryGetValue(order.Id, out var waiting)
            && (order.Token < waiting.Token || (order.Token == waiting.Token && order.GetType() == waiting.GetType() && order.Epoch <= waiting.Epoch)))
        {
            // A lease actor that began anew meanwhile knows of no request; one that does takes no second one.
            return order.Token == waiting.Token ? Do(new LocalEffect.AskForLease(order)) : Do();
        }

        // The order stands in the log, so this boot was admitted. Whether it still is, and whether another CRM leads by now, the voters tell.
        return order is Order.Start or Order.Receive or Order.Continue or Order.Resume
            ? (this with { Waiting = Waiting.SetItem(order.Id, order) }).Do(new LocalEffect.AskForLease(order))
            : (this with { Waiting = Waiting.Remove(order.Id) }).Do(new LocalEffect.CarryOut(order));
    }

    /// <summary>The source of a migration has left its guest. The order to receive it has had a round of the lease.</summary>
    public LocalStep Take(SourceLeft word) =>
        Heeds(word.Session) && Guests.ContainsKey(word.Id) ? Do(new LocalEffect.Arrived(word)) : Do();

    /// <summary>The round of the lease that an order waited for has ended.</summary>
    /// <param name="id">The resource.</param>
    /// <param name="token">The token of the order.</param>
    /// <param name="promised">The highest epoch that a voter has promised.</param>
    /// <param name="problem">Why nothing may be started here; null if it may.</param>
    public LocalStep GoOn(ResourceId id, Token token, Epoch promised, string? problem)
    {
        if (IsClosed || !Waiting.TryGetValue(id, out var order) || order.Token != token)
            return Do();
        var next = this with { Waiting = Waiting.Remove(id) };
        // It came twice, and this one or a newer one has been carried out meanwhile: what that came to is not undone.
        if (!order.IsAbove(TokenOf(id)))
            return next.Do();
        if (problem is null)
        {
            // A void order is no failure: the CRM of the higher epoch gives it again, if it still stands.
            if (promised > order.Epoch)
                return next.Do(new LocalEffect.Say(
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
        // Nothing was begun here, so it can be tried elsewhere; what needs something that lives here is asked for again.
        if (uuid is { } known && Guests.GetValueOrDefault(id) is not { IsReleased: false })
            next = next.With(new GuestReport(id, known, GuestState.Failed, token, problem) { Cause = FailureCause.Dependency });
        return next.Do(
            new LocalEffect.Say($"the order for {id} was not executed: {problem}", IsWarning: true),
            new LocalEffect.Report());
    }

    /// <summary>A guest stands otherwise than before. Whatever was asked about it, a copy that waits for a guest goes on waiting, and a source that a migration by hand has paused stays so.</summary>
    public LocalStep Change(GuestReport guest)
    {
        var isLeaving = !guest.IsReleased && Guests.GetValueOrDefault(guest.Id)?.Standstill == Standstill.Leaving;
        var presumed = guest.State == GuestState.Running ? Presumed : Presumed.Remove(guest.Id);
        var gone = guest.IsReleased || guest.State == GuestState.Starting ? SeemingGone.Remove(guest.Id) : SeemingGone;
        return (this with { Arriving = guest.State == GuestState.Incoming ? Arriving : Arriving.Remove(guest.Id), Presumed = presumed, SeemingGone = gone })
            .With(guest with
            {
                Standstill = isLeaving ? Standstill.Leaving : guest.Standstill,
                KnowsNoCopy = guest.KnowsNoCopy || gone.Contains(guest.Id),
            })
            .Do(new LocalEffect.Report())
            .Then(m => m.IsLeaveDeferred ? m.Leave() : m.Do());
    }

    /// <summary>A guest's process has ended.</summary>
    public LocalStep End(GuestExit exit)
    {
        var next = this with { EndedWhileLooking = EndedWhileLooking.Add(exit.ProcessId) };
        return exit.Id is { } id && Guests.ContainsKey(id) ? next.Do(new LocalEffect.Ended(id, exit)) : next.Do();
    }

    /// <summary>The definition for the owner records of a guest that the order finds running.</summary>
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
