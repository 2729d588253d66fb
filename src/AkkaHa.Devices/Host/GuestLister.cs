using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Hold;
using AkkaHa.Devices.Host.Unmanaged;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;

namespace AkkaHa.Devices.Host;

/// <summary>Lists what runs on this host: the drivers' guests, unmanaged instances, and pending starts.</summary>
internal sealed class GuestLister(
    IHypervisor hypervisor, GuestCatalog catalog, Departures outgoing, ReplacedImages images, StorageContacts contacts)
{
    private volatile int[] _incomingProcesses = [];

    public PendingStarts? PendingStarts { get; set; }

    public HoldFile? Hold { get; set; }

    public HostMigration? Migration { get; } =
        hypervisor is ILiveMigration driver ? new HostMigration(driver, catalog.Unmanaged, outgoing, images) : null;

    public async Task<IReadOnlyList<RunningGuest>> ListAsync(CancellationToken cancellationToken) =>
        await ListAsync(catalog.Copies.Scan(), cancellationToken).ConfigureAwait(false);

    /// <summary>
    /// Records the files that are open for writing here, and waits briefly for the last writes to all other files that
    /// are marked as written.
    /// </summary>
    /// <param name="scan">Finds the guests' processes. Its table is newer than every mark that may be removed.</param>
    /// <param name="cancellationToken">Cancels the listing.</param>
    /// <returns>The live guests on this host.</returns>
    public Task<IReadOnlyList<RunningGuest>> SettleSharesAsync(
        Func<OpenFileTable, Task<IReadOnlyList<GuestCopy>>> scan, CancellationToken cancellationToken) =>
        catalog.Shares.SettleAsync(async () =>
        {
            var files = new OpenFileTable();
            var copies = await scan(files).ConfigureAwait(false);
            catalog.NoteOpenDisks(copies, _incomingProcesses, files);
            return await ListAsync(copies, cancellationToken).ConfigureAwait(false);
        });

    public void NoteOpenDisks(IReadOnlyList<GuestCopy> copies) =>
        catalog.NoteOpenDisks(copies, _incomingProcesses, new OpenFileTable());

    private async Task<IReadOnlyList<RunningGuest>> ListAsync(
        IReadOnlyList<GuestCopy> copies, CancellationToken cancellationToken)
    {
        // Read first: a start that stops being pending has a process by then.
        var pending = PendingStarts?.List() ?? [];
        var found = outgoing.Look();
        var wasHeld = Hold?.HeldNames();
        var guests = catalog.Unmanaged.Merge(await hypervisor.ListAsync(cancellationToken).ConfigureAwait(false), copies);
        await catalog.Unmanaged.ExitsHandledAsync().ConfigureAwait(false);
        found(guests);
        if (Migration is { } sender)
            guests = await sender.ReconcileAsync(guests, cancellationToken).ConfigureAwait(false);
        // A hold may have begun or ended while the drivers were asked.
        if (Hold?.HeldNames() is { } isHeld)
            guests = [.. guests.Select(guest => isHeld(guest.Name) || wasHeld!(guest.Name) ? AsHeld(guest) : guest)];
        if (pending.Count > 0)
            guests = [.. guests, .. pending.ExceptBy(guests.Select(guest => guest.Id), start => start.Id)];
        _incomingProcesses = [.. guests.Where(guest => guest.State == RunState.Incoming).Select(g => g.ProcessId)];
        guests = contacts.AddTo(guests, copies);
        images.Note(guests, copies, catalog.Managed);
        return guests.Count == 0 ? guests : catalog.NoteRunning(guests, [.. copies.Select(copy => copy.Guest.Id)]);
    }

    private static RunningGuest AsHeld(RunningGuest guest) =>
        guest with { State = RunState.Paused, Standstill = Standstill.Held };
}
