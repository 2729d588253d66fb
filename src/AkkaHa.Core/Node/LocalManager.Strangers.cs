using System.Collections.Immutable;
using AkkaHa.Core.Model;
using LocalStep = AkkaHa.Core.Node.Step<AkkaHa.Core.Node.LocalManager, AkkaHa.Core.Node.LocalEffect>;

namespace AkkaHa.Core.Node;

/// <content>
/// Guests that somebody has started by hand, and that their hypervisor shows only to who asks for them. They are asked for now and then, and when the daemon is being stopped:
/// a node that leaves cleanly has proven by it that nothing runs there. So nothing is known to run, every guest of HA was asked for, and the lease has ended for good, before
/// it is said. Where any of that fails, the node goes on as before.
/// </content>
internal sealed partial record LocalManager
{
    /// <summary>How long it is waited for that the leave is committed. Without a majority nobody commits it.</summary>
    public static readonly TimeSpan LeavePatience = TimeSpan.FromSeconds(3);

    private const int MostSecondCopies = 8;

    /// <summary>The last second copies that were found, for the CRM to tell of.</summary>
    public ImmutableList<SecondCopy> SecondCopies { get; private init; } = [];

    private bool IsSeeking { get; init; }

    /// <summary>A guest that runs here may have been started here once more. That is a split brain which no other node can see: the second copy is ended, and the CRM told.</summary>
    /// <param name="guests">What the hypervisor has listed.</param>
    /// <param name="isArmed">Whether HA may act.</param>
    public LocalStep EndSecondCopies(IReadOnlyList<RunningGuest> guests, bool isArmed)
    {
        var found = (
            from guest in guests
            where guest is { Id: not null, SecondCopy: not null } && IsFirstCopy(guest.Id.Value, guest)
            select new SecondCopy(guest.Id!.Value, guest.SecondCopy!.Value)).ToList();
        return found.Count == 0 ? Do() : (this with { SecondCopies = [.. SecondCopies.Union(found).TakeLast(MostSecondCopies)] }).Do(
        [
            .. found.Except(SecondCopies).Select(copy => new LocalEffect.Say(FormattableString.Invariant($"the process {copy.ProcessId} is a second copy of {copy.Id}, and writes its disks"), IsWarning: true)),
            .. found.Where(_ => isArmed).Select(copy => new LocalEffect.EndSecondCopy(copy.ProcessId)),
        ]);
    }

    // A process that waits is the guest only where HA is migrating that: any other may wait in vain, beside the only copy that runs.
    private bool IsFirstCopy(ResourceId id, RunningGuest guest) => Guests.GetValueOrDefault(id)?.State switch
    {
        GuestState.Running or GuestState.Starting or GuestState.Stopping or GuestState.StopFailed => guest.State is RunState.Running or RunState.Unknown || Standstills.GoesOn(guest.Standstill),
        GuestState.Sending or GuestState.AtSwitchOver => true,
        GuestState.Incoming => !Arriving.Contains(id),
        _ => false,
    };

    /// <summary>It is time to ask for all guests of HA. Commands that hang may still be answering the last time.</summary>
    public LocalStep Seek() => IsClosed || IsSeeking ? Do() : (this with { IsSeeking = true }).Do(new LocalEffect.FindStrangers(Guests, IsLeaving: false));

    /// <summary>
    /// The daemon is being stopped. No orders are taken while it is found out whether the node leaves. It does not before it is known what lives here from before.
    /// </summary>
    public LocalStep Leave()
    {
        var next = this with { IsLeaveDeferred = false };
        var living = Guests.Values.Where(guest => !guest.IsReleased).ToList();
        if (!HasBegun || IsClosed || !Waiting.IsEmpty || !living.TrueForAll(g => g is { State: GuestState.Sending, IsHandedOver: true }))
            return next.Do(new LocalEffect.EndLeave(IsCommitted: false));
        // The log has finished with such a migration before its source has. A node that left now would be fenced.
        return living.Count > 0
            ? (this with { IsLeaveDeferred = true }).Do()
            : (next with { IsClosed = true }).Do(new LocalEffect.FindStrangers(Guests, IsLeaving: true));
    }

    /// <summary>Every guest of HA was asked for.</summary>
    /// <param name="search">The search.</param>
    /// <param name="strangers">Those that live here though nothing told of them.</param>
    public LocalStep Met(LocalEffect.FindStrangers search, IReadOnlyList<RunningGuest> strangers)
    {
        if (!search.IsLeaving && IsSeeking)
            return (this with { IsSeeking = false }).Met(search, strangers);
        // What an order has made of a guest meanwhile is known better.
        var news = strangers.Where(guest => guest.Id is { } id && ReferenceEquals(Guests.GetValueOrDefault(id), search.Before.GetValueOrDefault(id))).ToList();
        if (news.Count == 0)
            return !search.IsLeaving ? Do() : strangers.Count == 0 ? Do(new LocalEffect.Retire()) : Stay();
        return news.Aggregate(search.IsLeaving ? Stay() : Do(), (step, guest) => step.Then(m => m.AdoptStranger(guest.Id!.Value, guest))).Then(m => m.Do(new LocalEffect.Report()));
    }

    /// <summary>Whether guests run here could not be told.</summary>
    /// <param name="search">The search.</param>
    /// <param name="why">Why, as a sentence.</param>
    public LocalStep MeetFailed(LocalEffect.FindStrangers search, string why) => search.IsLeaving ? Stay(why) : (this with { IsSeeking = false }).Do();

    /// <summary>The lease guard has answered.</summary>
    /// <param name="isEmpty">Whether nothing lives here, and nothing can be started any more.</param>
    public LocalStep Retired(bool isEmpty) => isEmpty ? (this with { IsLeaving = true }).Do(new LocalEffect.TellLeave()) : Stay();

    /// <summary>Something may live here.</summary>
    /// <param name="doubt">Why that cannot be told, as a sentence; null where it can.</param>
    public LocalStep Stay(string? doubt = null) => (this with { IsClosed = false }).Do(new LocalEffect.EndLeave(IsCommitted: false, doubt));

    /// <summary>It is committed that a session has left.</summary>
    public LocalStep Left(Session session) => session == Session && IsLeaving ? Do(new LocalEffect.EndLeave(IsCommitted: true)) : Do();
}
