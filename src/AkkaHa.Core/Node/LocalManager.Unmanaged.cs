using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using LocalStep = AkkaHa.Core.Node.Step<AkkaHa.Core.Node.LocalManager, AkkaHa.Core.Node.LocalEffect>;

namespace AkkaHa.Core.Node;

/// <content>
/// Unmanaged instances: manually started guests that the hypervisor reveals only to a search. The search runs
/// periodically and when the daemon stops, since a clean leave proves that nothing runs on the node. So the node
/// reports its leave only if no guest is known to run, the search for all HA guests has found none, and the lease has
/// ended permanently. If any of that fails, the node continues as before.
/// </content>
internal sealed partial record LocalManager
{
    /// <summary>How long to wait for the leave to be committed, which is impossible without a majority.</summary>
    public static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(3);

    private const int MostSecondCopies = 8;

    /// <summary>The most recent second copies, for the CRM to report.</summary>
    public ImmutableList<SecondCopy> SecondCopies { get; private init; } = [];

    private bool IsFindingUnmanaged { get; init; }

    /// <summary>
    /// Handles guests that run twice on this node, a split brain that no other node can see. The second copy is
    /// reported to the CRM, and killed if the cluster is armed.
    /// </summary>
    public LocalStep KillSecondCopies(IReadOnlyList<RunningGuest> guests, bool isArmed)
    {
        var found = (
            from guest in guests
            where guest is { Id: not null, SecondCopy: not null } && IsFirstCopy(guest.Id.Value, guest)
            select new SecondCopy(guest.Id!.Value, guest.SecondCopy!.Value)).ToList();
        if (found.Count == 0)
            return Do();
        return (this with { SecondCopies = [.. SecondCopies.Union(found).TakeLast(MostSecondCopies)] }).Do(
        [
            .. found.Except(SecondCopies).Select(copy => new LocalEffect.WriteLog(
                FormattableString.Invariant($"the process {copy.ProcessId} is a second copy of {copy.Id}, and writes its disks"),
                IsWarning: true)),
            .. found.Where(_ => isArmed).Select(copy => new LocalEffect.KillSecondCopy(copy.ProcessId)),
        ]);
    }

    // A waiting process counts as the guest only if HA is migrating it. Any other may wait for ever, beside the only
    // copy that runs.
    private bool IsFirstCopy(ResourceId id, RunningGuest guest) => Guests.GetValueOrDefault(id)?.State switch
    {
        GuestState.Running or GuestState.Starting or GuestState.Stopping or GuestState.StopFailed =>
            guest.State is RunState.Running or RunState.Unknown || PauseReasons.IsResumable(guest.Standstill),
        GuestState.Sending or GuestState.AtSwitchOver => true,
        GuestState.Incoming => !Arriving.Contains(id),
        _ => false,
    };

    /// <summary>Starts the periodic search, unless the previous one is still running: its commands may hang.</summary>
    public LocalStep FindUnmanaged() => IsClosed || IsFindingUnmanaged
        ? Do()
        : (this with { IsFindingUnmanaged = true }).Do(new LocalEffect.FindUnmanaged(Guests, IsLeaving: false));

    /// <summary>
    /// The daemon is stopping. Orders are refused while the node finds out whether it can leave. It never leaves before
    /// the guests that predate this session are known.
    /// </summary>
    public LocalStep Leave()
    {
        var next = this with { IsLeaveDeferred = false };
        var alive = Guests.Values.Where(guest => !guest.IsReleased).ToList();
        if (!HasBegun || IsClosed || !Waiting.IsEmpty
            || !alive.TrueForAll(g => g is { State: GuestState.Sending, IsHandedOver: true }))
            return next.Do(new LocalEffect.EndLeave(IsCommitted: false));
        // The log completes such a migration before its source does. A node that left now would be fenced.
        return alive.Count > 0
            ? (this with { IsLeaveDeferred = true }).Do()
            : (next with { IsClosed = true }).Do(new LocalEffect.FindUnmanaged(Guests, IsLeaving: true));
    }

    public LocalStep UnmanagedFound(LocalEffect.FindUnmanaged search, IReadOnlyList<RunningGuest> unmanaged)
    {
        if (!search.IsLeaving && IsFindingUnmanaged)
            return (this with { IsFindingUnmanaged = false }).UnmanagedFound(search, unmanaged);
        // If an order has changed a guest since, its report is newer than this result.
        var toAdopt = unmanaged.Where(guest => guest.Id is { } id
            && ReferenceEquals(Guests.GetValueOrDefault(id), search.Before.GetValueOrDefault(id))).ToList();
        if (toAdopt.Count == 0)
            return !search.IsLeaving ? Do() : unmanaged.Count == 0 ? Do(new LocalEffect.Retire()) : Stay();
        return toAdopt
            .Aggregate(search.IsLeaving ? Stay() : Do(), (step, guest) => step.Then(m => m.AdoptUnmanaged(guest.Id!.Value, guest)))
            .Then(m => m.Do(new LocalEffect.Report()));
    }

    public LocalStep FindUnmanagedFailed(LocalEffect.FindUnmanaged search, string why) =>
        search.IsLeaving ? Stay(why) : (this with { IsFindingUnmanaged = false }).Do();

    /// <summary>The lease guard has answered.</summary>
    /// <param name="isEmpty">Whether no guest is alive here, and none can be started any more.</param>
    public LocalStep Retired(bool isEmpty) => isEmpty ? (this with { IsLeaving = true }).Do(new LocalEffect.ReportLeave()) : Stay();

    /// <summary>Cancels the leave, because a guest may be running here.</summary>
    /// <param name="warning">Why it is unknown whether one is, as a sentence; null if it is known.</param>
    public LocalStep Stay(string? warning = null) =>
        (this with { IsClosed = false }).Do(new LocalEffect.EndLeave(IsCommitted: false, warning));

    public LocalStep Left(Session session) =>
        session == Session && IsLeaving ? Do(new LocalEffect.EndLeave(IsCommitted: true)) : Do();
}
