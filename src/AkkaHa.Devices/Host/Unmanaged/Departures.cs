using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Host.Unmanaged;

/// <summary>The state of a guest's outgoing migration.</summary>
internal enum Leaving
{
    /// <summary>HA is migrating it.</summary>
    Sending,

    /// <summary>Its source exited while HA was migrating it.</summary>
    Sent,

    /// <summary>Its source exited after a manual migration.</summary>
    ByHand,
}

/// <summary>
/// Remembers for the whole boot which guests have migrated away. They may run on a host outside the cluster, where no
/// node finds them. The session that saw the migration may end before a CRM has the report, and a source may be killed
/// while there is no session at all.
/// </summary>
/// <remarks>
/// A migration out of the cluster looks like a crash if the guest is not QEMU, its source exits while no daemon runs,
/// the node dies before a CRM has the report, libvirt's log is unreadable or lacks the entry, or HA is migrating the
/// guest too. The same holds if the source exits before the next scan and sent no event: it was started manually, or
/// was paused with QEMU's migration events off. Scans cannot see a manually started source release a network disk.
/// </remarks>
/// <param name="recalled">The previous daemon's entries.</param>
/// <param name="keep">Saves the entries for the next daemon.</param>
internal sealed class Departures(
    ImmutableSortedDictionary<ResourceId, Leaving> recalled,
    Action<ImmutableSortedDictionary<ResourceId, Leaving>> keep)
{
    private readonly Lock _changing = new();
    private volatile ImmutableSortedDictionary<ResourceId, Leaving> _guests = recalled;

    /// <summary>The guests that were migrated away manually.</summary>
    public IEnumerable<ResourceId> ByHand =>
        _guests.Where(guest => guest.Value == Leaving.ByHand).Select(guest => guest.Key);

    /// <summary>The guests that HA is known to be migrating away.</summary>
    public IEnumerable<ResourceId> BeingSent =>
        _guests.Where(guest => guest.Value == Leaving.Sending).Select(guest => guest.Key);

    /// <summary>Records that HA begins to migrate a guest away.</summary>
    public void Sending(ResourceId id) => Change(id, _ => Leaving.Sending);

    /// <summary>Records a migration's status. After a failed migration, the next one may be a manual one.</summary>
    public MigrationOutcome Note(ResourceId id, MigrationOutcome outcome)
    {
        if (outcome.Stage is MigrationStage.Failed or MigrationStage.None)
            Change(id, known => known == Leaving.Sending ? null : known);
        return outcome;
    }

    /// <summary>
    /// Records that this node has stopped a guest or found it gone. The exit event may have come just before, or may
    /// come after the next report.
    /// </summary>
    /// <returns>The outcome, marked if the guest was migrated away manually.</returns>
    public StopOutcome Note(ResourceId id, StopOutcome outcome)
    {
        if (!outcome.IsGone)
            return outcome;
        NoteExited(id, outcome.WasLeaving);
        return ByHand.Contains(id) ? outcome with { WasLeaving = true } : outcome;
    }

    /// <summary>Records that a guest's process has exited.</summary>
    public void Note(GuestExit exit)
    {
        if (exit.Id is { } id)
            NoteExited(id, exit.Reason == GuestExitReason.MigratedAway);
    }

    /// <summary>
    /// Begins a scan. A scan may see a guest running just before it migrates away, so its result applies only to the
    /// entries that exist now.
    /// </summary>
    /// <returns>A callback for the guests that the scan finds.</returns>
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
                    NoteExited(id, hasMigratedAway: false);
            }
        };
    }

    /// <summary>Drops a guest's entry, because the log no longer places it here, or places it here again.</summary>
    public void Forget(ResourceId id) => Change(id, _ => null);

    private void NoteExited(ResourceId id, bool hasMigratedAway) => Change(id, known => known switch
    {
        Leaving.Sending => Leaving.Sent,
        null when hasMigratedAway => Leaving.ByHand,
        _ => known,
    });

    private void Change(ResourceId id, Func<Leaving?, Leaving?> change)
    {
        lock (_changing)
        {
            var guests = change(_guests.TryGetValue(id, out var known) ? known : null) is { } next
                ? _guests.SetItem(id, next)
                : _guests.Remove(id);
            if (guests != _guests)
                keep(_guests = guests);
        }
    }
}
