using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors.ByHand;

/// <summary>How a guest leaves a node, or has left it.</summary>
public enum Leaving
{
    /// <summary>HA is sending it.</summary>
    Sending,

    /// <summary>Its copy has ended while HA was sending it.</summary>
    Sent,

    /// <summary>Its copy has ended as the source of a migration by hand.</summary>
    ByHand,
}

/// <summary>
/// Remembers for the whole boot which guests somebody has migrated away. They may live on a host that is no node, where nobody finds them. The session that saw one leave may
/// end before a CRM has heard of it, and a source may be killed while there is no session at all.
/// </summary>
/// <remarks>
/// A migration out of the cluster looks like a crash if the guest is not QEMU, its source exits while no daemon runs,
/// the node dies before a CRM has the report, libvirt's log is unreadable or lacks the entry, or HA is migrating the
/// guest too. The same holds if the source exits before the next scan and sent no event: it was started manually, or
/// was paused with QEMU's migration events off. Scans cannot see a manually started source release a network disk.
/// </remarks>
/// <param name="recalled">What the daemon before has left.</param>
/// <param name="keep">Leaves the list for the next daemon.</param>
public sealed class Departures(ImmutableSortedDictionary<ResourceId, Leaving> recalled, Action<ImmutableSortedDictionary<ResourceId, Leaving>> keep)
{
    private readonly Lock _changing = new();
    private volatile ImmutableSortedDictionary<ResourceId, Leaving> _guests = recalled;

    /// <summary>The guests that have left by a migration which HA did not order.</summary>
    public IEnumerable<ResourceId> ByHand => _guests.Where(guest => guest.Value == Leaving.ByHand).Select(guest => guest.Key);

    /// <summary>The guests that HA is sending, as far as it is known.</summary>
    public IEnumerable<ResourceId> BeingSent => _guests.Where(guest => guest.Value == Leaving.Sending).Select(guest => guest.Key);

    /// <summary>HA begins to send a guest.</summary>
    public void Sending(ResourceId id) => Change(id, _ => Leaving.Sending);

    /// <summary>The hypervisor has told where a migration stands. After one that has failed, the next one may be anybody's.</summary>
    public MigrationOutcome Note(ResourceId id, MigrationOutcome outcome)
    {
        if (outcome.Stage is MigrationStage.Failed or MigrationStage.None)
            Change(id, known => known == Leaving.Sending ? null : known);
        return outcome;
    }

    /// <summary>This node has ended a guest, or has found it ended. The word of its exit may come later, after a report, or may have come just before.</summary>
    /// <returns>The outcome, with whether the guest has left by hand.</returns>
    public StopOutcome Note(ResourceId id, StopOutcome outcome)
    {
        if (!outcome.IsGone)
            return outcome;
        Ended(id, outcome.WasLeaving);
        return ByHand.Contains(id) ? outcome with { WasLeaving = true } : outcome;
    }

    /// <summary>A guest's process has ended.</summary>
    public void Note(GuestExit exit)
    {
        if (exit.Id is { } id)
            Ended(id, exit.Reason == GuestExitReason.MigratedAway);
    }

    /// <summary>A look begins. One that finds a guest running may have seen it before it left, so it only tells of those that had left by now.</summary>
    /// <returns>What takes note of the guests that it has found.</returns>
    public Action<IReadOnlyList<RunningGuest>> Look()
    {
        var before = _guests;
        return guests =>
        {
            foreach (var (id, leaving) in before)
            {
                var guest = guests.FirstOrDefault(guest => guest.Id == id);
                if (leaving != Leaving.Sending && guest?.State == RunState.Running)
                    Change(id, known => known == leaving ? null : known);
                else if (guest is null)
                    Ended(id, hasLeft: false);
            }
        };
    }

    /// <summary>The log places the guest here no more, or anew.</summary>
    public void Forget(ResourceId id) => Change(id, _ => null);

    private void Ended(ResourceId id, bool hasLeft) => Change(id, known => known switch
    {
        Leaving.Sending => Leaving.Sent,
        null when hasLeft => Leaving.ByHand,
        _ => known,
    });

    private void Change(ResourceId id, Func<Leaving?, Leaving?> change)
    {
        lock (_changing)
        {
            var guests = change(_guests.TryGetValue(id, out var known) ? known : null) is { } next ? _guests.SetItem(id, next) : _guests.Remove(id);
            if (guests != _guests)
                keep(_guests = guests);
        }
    }
}
