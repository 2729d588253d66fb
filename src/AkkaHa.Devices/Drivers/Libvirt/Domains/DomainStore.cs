using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Libvirt.Operations;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage.Fingerprints;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>The managed domains of this host. Starts, migrations and replication are serialized per domain.</summary>
internal sealed class DomainStore(
    LibvirtSettings settings, DomainClient client, LibvirtFiles files, SavedMemory saved, TimeProvider time)
    : IDefinitionStore, IDefinitionReview, IDefinitionStamp, IDefinitionRollback, IDiskSources, IHasLiveDisks
{
    private static readonly TimeSpan _commitTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan _listTimeout = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan _commitPoll = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<Guid, (ManagedDomain Domain, SemaphoreSlim Turn)> _domains = new();
    private readonly ConcurrentDictionary<Guid, bool> _everManaged = new();
    private readonly TaskCompletionSource _isListed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Dictionary<Guid, DriverDefinition> _committed = [];
    private volatile IReadOnlyList<ResourceDefinition> _guests = [];
    private Listing? _listed;

    private sealed record Listing(string Stamp, Task<Dictionary<Guid, string>> Domains);

    public ILiveDisks LiveDisks { get; } = new LiveDisks(files);

    public void Know(IReadOnlyList<ResourceDefinition> committed)
    {
        _committed = committed.ToDictionary(guest => guest.Uuid, guest => guest.Driver!);
        _guests = committed;
        _isListed.TrySetResult();
        foreach (var guest in committed)
            _everManaged.TryAdd(guest.Uuid, true);

        // Another node has had the guest, or AkkaHa no longer knows who runs it.
        foreach (var uuid in saved.Guests.Where(_everManaged.ContainsKey))
        {
            if (_committed.GetValueOrDefault(uuid)?.Source != settings.Node)
                saved.Forget(uuid);
        }
    }

    public ListSources BeginListing() => new DomainSources(client, files).OfAsync;

    public string? TakeNotice(Guid guest) => Entry(guest).Domain.TakeNotice();

    public async Task<bool> IsRolledBackAsync(ResourceId id)
    {
        // A script may start the domain in the moment in which the node joins.
        await _isListed.Task.IsCompletedWithinAsync(_listTimeout, time, CancellationToken.None).ConfigureAwait(false);
        try
        {
            return _guests.Any(guest => guest.Id == id && Entry(guest.Uuid).Domain.IsRolledBack(guest.Driver!));
        }
        catch (IOException)
        {
            return false;
        }
    }

    public string? Stamp() =>
        BestEffort.Read(() => files.StampOfAll(_domains.Values.SelectMany(entry => entry.Domain.FirmwareFiles)));

    public Task DefineAsync(ResourceDefinition committed, CancellationToken cancellationToken) =>
        WithAsync(committed.Uuid, domain => domain.DefineAsync(committed.Id, committed.Driver!), cancellationToken);

    public async Task<ResourceDefinition?> ReadAsync(
        ResourceDefinition committed, bool isStopped, CancellationToken cancellationToken)
    {
        var driver = committed.Driver!;
        var guest = await WithAsync(committed.Uuid, domain => domain.ReadAsync(driver, isStopped), cancellationToken)
            .ConfigureAwait(false);
        if (guest is null)
            return null;

        // 'virsh domrename' renames the resource, unless an operator has set a different name for it.
        var isRenamed = guest.Name != committed.Name && guest.Driver!.Content != driver.Content
            && DomainBundle.Decode(driver).Effective().DomainName() == committed.Name;
        return committed.WithGuest(guest) with { Name = isRenamed ? guest.Name : committed.Name };
    }

    public async Task<ResourceDefinition?> ReviewAsync(ResourceDefinition committed)
    {
        var (driver, summary) = (committed.Driver!, new DomainSummary(settings.Node, client, files));
        var guest = await summary.DescribeAsync(committed.Uuid, DomainBundle.Decode(driver), isReplica: true)
            .ConfigureAwait(false);
        return committed.WithGuest(guest) with { Driver = driver with { BoundBecause = guest.Driver!.BoundBecause } };
    }

    public async Task<string?> UndefineAsync(ResourceDefinition committed, CancellationToken cancellationToken) =>
        (await ListAsync().ConfigureAwait(false)).ContainsKey(committed.Uuid)
            ? await WithAsync(committed.Uuid, domain => domain.UndefineAsync(), cancellationToken).ConfigureAwait(false)
            : null;

    public async Task<IReadOnlyList<string>> ReleaseAsync(
        IReadOnlyList<ResourceDefinition> owned, CancellationToken cancellationToken)
    {
        var local = await ListAsync().ConfigureAwait(false);
        List<string?> done = [];
        foreach (var uuid in owned.Select(guest => guest.Uuid).Union(local.Keys).Except(_committed.Keys))
        {
            var last = owned.LastOrDefault(guest => guest.Uuid == uuid);
            done.Add(await WithAsync(uuid, each => each.ReleaseAsync(last), cancellationToken).ConfigureAwait(false));
        }

        return [.. done.OfType<string>()];
    }

    /// <inheritdoc cref="ManagedDomain.CaptureAsync" />
    public Task<ResourceDefinition?> CaptureAsync(Guid uuid, string name, CancellationToken cancellationToken) =>
        WithAsync(uuid, domain => domain.CaptureAsync(name), cancellationToken);

    /// <summary>Defines and creates the domain under one lock, so that nothing undefines it in between.</summary>
    public async Task<LibvirtAnswer> StartAsync(
        VmDefinition guest, Token token, Func<DomainStart, Task<LibvirtAnswer>> create,
        CancellationToken cancellationToken)
    {
        try
        {
            return await WithAsync(guest.Uuid, CreateAsync, cancellationToken).ConfigureAwait(false);
        }
        catch (IOException e)
        {
            return new LibvirtAnswer(e.Message) { IsAnswered = e is not LibvirtUnreachableException };
        }

        async Task<LibvirtAnswer> CreateAsync(ManagedDomain domain)
        {
            // The log shows that it has run nowhere else, and the mark that its last run here ended with the save.
            var isMemoryValid = guest.MayRestoreMemory && saved.IsCurrent(guest.Uuid);
            var start = await domain.PrepareStartAsync(guest.Id, Newest(guest), token, isMemoryValid)
                .ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
            return await create(start).ConfigureAwait(false);
        }
    }

    /// <summary>Defines a guest before its incoming migration, so that it is never transient.</summary>
    public Task ExpectAsync(VmDefinition guest, CancellationToken cancellationToken) =>
        WithAsync(guest.Uuid, domain => domain.ExpectAsync(guest.Id, Newest(guest)), cancellationToken);

    /// <summary>Waits until the domain's current definition is committed, and makes the domain migratable.</summary>
    /// <exception cref="IOException">The domain must not migrate.</exception>
    public async Task BeginMigrationAsync(Guid uuid)
    {
        if (!await AwaitCommitAsync(uuid, (domain, known) => domain.PrepareMigrationAsync(known)).ConfigureAwait(false))
            throw new IOException("its latest changes are not replicated yet; 'akkaha status' says why.");
    }

    public void EndMigration(Guid uuid) => Entry(uuid).Domain.IsMigratingAway = false;

    /// <summary>Waits for the commit of a stopped guest's last changes: its next start may be elsewhere.</summary>
    public async Task FlushAsync(Guid uuid)
    {
        try
        {
            if (_committed.ContainsKey(uuid))
                await AwaitCommitAsync(uuid, IsCommittedAsync).ConfigureAwait(false);
        }
        catch (IOException)
        {
            // The guest is stopped anyway, and replication reports the failure.
        }

        static async Task<bool> IsCommittedAsync(ManagedDomain domain, DriverDefinition committed) =>
            await domain.ReadAsync(committed, isStopped: false).ConfigureAwait(false) is not { Driver: { } read }
            || read.Content == committed.Content;
    }

    public bool IsManaged(Guid uuid) => _committed.ContainsKey(uuid);

    /// <summary>Whether it was removed from HA. The node's guest list may still name it for some seconds.</summary>
    public bool IsReleased(Guid uuid) => _everManaged.ContainsKey(uuid) && !IsManaged(uuid);

    public void NoteShutdown(Guid uuid, bool hasShutDown) => Entry(uuid).Domain.HasShutDown = hasShutDown;

    // A CRM of an earlier version sends the definition that the guest was last started with.
    private DriverDefinition Newest(VmDefinition guest) =>
        _committed.GetValueOrDefault(guest.Uuid) is { } known && known.Revision > guest.Driver!.Revision
            ? known
            : guest.Driver!;

    private async Task<bool> AwaitCommitAsync(Guid uuid, Func<ManagedDomain, DriverDefinition, Task<bool>> isDone)
    {
        var started = time.GetTimestamp();
        while (time.GetElapsedTime(started) < _commitTimeout)
        {
            if (_committed.GetValueOrDefault(uuid) is { } known
                && await WithAsync(uuid, domain => isDone(domain, known), CancellationToken.None).ConfigureAwait(false))
                return true;
            await Task.Delay(_commitPoll, time).ConfigureAwait(false);
        }

        return false;
    }

    private Task<Dictionary<Guid, string>> ListAsync()
    {
        // The stamp includes the minute in case libvirt's files are inaccessible.
        var stamp = $"{files.Stamp(files.Definitions)} {time.GetUtcNow().Minute}";
        if (_listed is not { } listed || listed.Stamp != stamp || listed.Domains.IsFaulted)
            _listed = listed = new Listing(stamp, client.ListAsync());
        return listed.Domains;
    }

    private (ManagedDomain Domain, SemaphoreSlim Turn) Entry(Guid uuid) =>
        _domains.GetOrAdd(uuid, _ => (new ManagedDomain(uuid, settings, client, files, time), new SemaphoreSlim(1)));

    private async Task<T> WithAsync<T>(
        Guid uuid, Func<ManagedDomain, Task<T>> work, CancellationToken cancellationToken)
    {
        var (domain, turn) = Entry(uuid);
        await turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            return await work(domain).ConfigureAwait(false);
        }
        catch (UnauthorizedAccessException e)
        {
            throw new IOException(e.Message, e);
        }
        finally
        {
            turn.Release();
        }
    }
}
