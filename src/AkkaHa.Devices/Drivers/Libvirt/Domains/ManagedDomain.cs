using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>
/// Keeps one local domain in sync with its committed definition. <see cref="DomainStore"/> serializes the calls.
/// </summary>
internal sealed class ManagedDomain(
    Guid uuid, LibvirtSettings settings, DomainClient client, LibvirtFiles files, TimeProvider time)
{
    private readonly DomainCache _cache = new(uuid, client, files, time);
    private readonly DomainSummary _summary = new(settings.Node, client, files);
    private readonly DomainRevision _revision = new(uuid, settings.StateDirectory, files, time);
    private string? _notice;
    private (ReadInputs Inputs, ResourceDefinition Guest)? _lastRead;
    private DriverDefinition? _lastCommitted;

    private sealed record ReadInputs(
        LocalDomain Domain, IReadOnlyList<DomainSnapshot>? Snapshots, IReadOnlyList<DomainCheckpoint>? Checkpoints,
        string StateStamp, string Committed, bool IsOff);

    /// <summary>Whether its last run here ended with a shutdown that AkkaHa had not asked for.</summary>
    public bool HasShutDown { get; set; }

    /// <summary>Whether it is migrating away, so that its snapshots must stay out of libvirt.</summary>
    public bool IsMigratingAway { get; set; }

    /// <summary>The local files of its firmware state, as far as they were read.</summary>
    public IEnumerable<string> FirmwareFiles => _cache.FirmwareFiles;

    private DomainCheckpoints Checkpoints => field ??= new(uuid, client, _cache, files, settings.StateDirectory);

    // While this file exists libvirt lacks committed snapshots, which must not be mistaken for their deletion.
    private string SnapshotsPending => Path.Combine(settings.StateDirectory, $"{uuid}.snapshots-pending");

    /// <inheritdoc cref="IDefinitionRollback.TakeNotice" />
    public string? TakeNotice() => Interlocked.Exchange(ref _notice, null);

    /// <inheritdoc cref="IDefinitionRollback.IsRolledBackAsync" />
    public bool IsRolledBack(DriverDefinition committed) =>
        committed.Source == settings.Node && _revision.IsKnownRolledBack(DomainBundle.Decode(committed));

    /// <summary>Defines the domain if necessary. Snapshots follow later, so that they do not delay a start.</summary>
    public async Task<LocalDomain> InstallAsync(ResourceId id, DriverDefinition committed)
    {
        var local = await _cache.DomainAsync().ConfigureAwait(false);
        if (local is not null && IsCurrent(local, committed))
            return local;
        var bundle = DomainBundle.Decode(committed);
        var domain = DomainElements.Parse(bundle.Xml);
        var isOwn = committed.Source == settings.Node;
        var notice = isOwn && local is not null
            ? $"the files of the domain {local.Name} on {settings.Node} were older than its committed definition, as "
                + $"after a restore of the host, and were replaced; their XML is in {SaveXml(local)}"
            : null;

        // Migrated here and changed while HA was disarmed: the committed XML may name an outdated base image.
        // A disk that only the committed XML has was added for the next start.
        if (local is { IsActive: true, IsPersistent: false })
        {
            var running = DomainElements.Parse(local.Xml);
            var disks = running.Devices("disk").Select(DomainElements.SourceKey).ToHashSet();
            if (!disks.IsSubsetOf(bundle.Effective().Devices("disk").Select(DomainElements.SourceKey)))
                domain = running;
        }

        if (local is not { IsActive: true })
        {
            if (local is not null)
                await UndefineAsync().ConfigureAwait(false);
            new FirmwareState(files, domain).Write(bundle.State);
        }

        if (bundle.Snapshots.Count > 0)
            AtomicFile.Write(SnapshotsPending, [], FileStyle.GuestState);
        Checkpoints.Expect(bundle);
        HasShutDown = false;
        await client.DefineAsync(MarkerOf(id, committed).AddTo(domain).Text()).ConfigureAwait(false);
        _revision.NoteInstalled(bundle, isOwn);
        _notice = notice;
        _cache.Clear();
        _cache.ExpectedName = domain.DomainName();
        return await _cache.DomainAsync().ConfigureAwait(false) ?? throw new IOException("the domain was undefined");
    }

    /// <summary>Prepares an incoming migration. A backup may follow it at once, and needs the checkpoints.</summary>
    public async Task<LocalDomain> ExpectAsync(ResourceId id, DriverDefinition committed)
    {
        var local = await InstallAsync(id, committed).ConfigureAwait(false);
        await RestoreCheckpointsAsync(local, committed).ConfigureAwait(false);
        return local;
    }

    /// <inheritdoc cref="IDefinitionStore.DefineAsync" />
    public async Task<LocalDomain> DefineAsync(ResourceId id, DriverDefinition committed)
    {
        _lastCommitted = committed;
        var local = await InstallAsync(id, committed).ConfigureAwait(false);
        var marker = MarkerOf(id, committed);
        NoteManualArrival(local, committed);
        if (local.HasAutostart)
            await client.SetAutostartAsync(uuid, isOn: false).ConfigureAwait(false);
        if (local.IsPersistent && (local.Marker?.Id, local.Marker?.Node) != (marker.Id, marker.Node))
            await client.MarkAsync(uuid, marker).ConfigureAwait(false);
        await RestoreSnapshotsAsync(committed).ConfigureAwait(false);
        await RestoreCheckpointsAsync(local, committed).ConfigureAwait(false);
        if (!Checkpoints.ArePending)
            await Checkpoints.PruneAsync(local).ConfigureAwait(false);
        return local;
    }

    /// <summary>Prepares a start. A managed save image is removed, unless the caller knows it to be valid.</summary>
    public async Task<DomainStart> PrepareStartAsync(
        ResourceId id, DriverDefinition committed, Token token, bool isMemoryValid)
    {
        var local = await InstallAsync(id, committed).ConfigureAwait(false);

        // Saved memory is only valid while nobody has written the disks, and another node may have.
        if (local.HasManagedSave && !isMemoryValid)
            await client.RunAsync(["managedsave-remove", $"{uuid}"]).ConfigureAwait(false);
        var bundle = Bundle(local, [], DomainBundle.Decode(committed), HasShutDown);
        var domain = bundle.Effective();

        // Not the cached state: the mounts may have changed since it was read.
        var firmware = new FirmwareState(files, domain);
        if (firmware.Mismatches(bundle).FirstOrDefault() is { } mismatch)
            throw new IOException(mismatch);
        firmware.Write(bundle.State);
        foreach (var disk in domain.Devices("disk"))
            await client.PathOfAsync(disk).ConfigureAwait(false);
        var xml = DomainMarker.WithToken(MarkerOf(id, committed).AddTo(domain), GuestToken.Format(token));
        return new(xml, IsRestore: local.HasManagedSave && isMemoryValid);
    }

    /// <summary>The whole domain, for adding it to the cluster; null if libvirt does not have it.</summary>
    public async Task<ResourceDefinition?> CaptureAsync(string name)
    {
        _cache.ExpectedName = name;
        if (await _cache.DomainAsync().ConfigureAwait(false) is not { } local)
            return null;
        var bundle = Bundle(local, await _cache.SnapshotsAsync().ConfigureAwait(false), committed: null, isOff: true);
        var checkpoints = await Checkpoints.ReadAsync(local).ConfigureAwait(false);
        bundle = bundle.With(checkpoints);
        return await _summary.DescribeAsync(uuid, bundle with { Origin = _revision.First(bundle) })
            .ConfigureAwait(false);
    }

    /// <inheritdoc cref="IDefinitionStore.ReadAsync" />
    public async Task<ResourceDefinition?> ReadAsync(DriverDefinition committed, bool isStopped)
    {
        if (await _cache.DomainAsync().ConfigureAwait(false) is not { } local || !IsCurrent(local, committed))
            return null;
        var snapshots = File.Exists(SnapshotsPending) ? null : await _cache.SnapshotsAsync().ConfigureAwait(false);
        NoteManualArrival(local, committed);
        var checkpoints = Checkpoints.ArePending ? null : await Checkpoints.ReadAsync(local).ConfigureAwait(false);
        var isOff = isStopped || HasShutDown;
        var inputs = new ReadInputs(local, snapshots, checkpoints, _cache.Firmware.Stamp(), committed.Content, isOff);
        if (_lastRead is { } last && last.Inputs == inputs)
            return last.Guest;
        var before = DomainBundle.Decode(committed);

        // On a rename, libvirt saves the checkpoints in the wrong directory, and would lose them when it restarts.
        if (DomainElements.Parse(before.Xml).DomainName() != local.Name && before.Checkpoints is not null)
        {
            Checkpoints.Expect(before);
            checkpoints = null;
        }

        var bundle = Bundle(local, snapshots ?? before.Snapshots, before, isOff)
            .With(checkpoints ?? before.Checkpoints);
        bundle = bundle with { Origin = before.Origin };
        if (committed.Source != settings.Node || bundle.Encode() != committed.Content || !_revision.Describes(bundle))
            bundle = bundle with { Origin = _revision.Next(bundle, committed.Revision + 1) };

        // A pool may point elsewhere since the guest went down, and that path must not become the guest's.
        var hasVolumes = bundle.Effective().Devices("disk").Any(disk => disk.Get("type") == "volume");
        if (hasVolumes && !local.IsActive && !isStopped && ReferenceEquals(bundle.Origin, before.Origin))
            return null;
        var guest = await _summary.DescribeAsync(uuid, bundle, run: local.Run).ConfigureAwait(false);
        _lastRead = (inputs, guest);
        return guest;
    }

    /// <summary>Removes the snapshots from libvirt, which refuses to migrate a domain that has any.</summary>
    /// <returns>False, with nothing changed, if the domain has changes that are not committed.</returns>
    public async Task<bool> PrepareMigrationAsync(DriverDefinition committed)
    {
        if (await ReadAsync(committed, isStopped: false).ConfigureAwait(false) is not { Driver: { } read })
            return false;
        var (now, before) = (DomainBundle.Decode(read), DomainBundle.Decode(committed));
        if (!now.HasMetadataOf(before))
            return false;
        IsMigratingAway = true;
        var names = before.Snapshots.Select(snapshot => snapshot.Name).ToHashSet();
        if (names.Count == 0)
            return true;
        AtomicFile.Write(SnapshotsPending, [], FileStyle.GuestState);
        var present = await _cache.SnapshotsAsync().ConfigureAwait(false);
        await client.ForgetSnapshotsAsync(uuid, present.Where(each => names.Contains(each.Name))).ConfigureAwait(false);
        return true;
    }

    /// <inheritdoc cref="IDefinitionStore.UndefineAsync" />
    public async Task<string?> UndefineAsync()
    {
        if (await _cache.DomainAsync().ConfigureAwait(false) is not { IsActive: false } local)
            return null;

        // It may hold a change that this node could not replicate before it failed.
        var backup = SaveXml(local);
        await client.UndefineAsync(uuid, local).ConfigureAwait(false);
        File.Delete(SnapshotsPending);
        Checkpoints.Forget();
        _cache.Clear();
        return $"the domain {local.Name} is undefined on {settings.Node}; its last XML there is in {backup}";
    }

    /// <summary>Makes it an ordinary domain again after its removal from the cluster.</summary>
    /// <param name="owned">Its last definition, if this node owned it.</param>
    public async Task<string?> ReleaseAsync(ResourceDefinition? owned)
    {
        var local = await _cache.DomainAsync().ConfigureAwait(false);

        // A domain that was defined here and is gone was undefined on purpose.
        if (owned is not null && (local is not null || _lastCommitted?.Source != settings.Node))
            local = await DefineAsync(owned.Id, owned.Driver!).ConfigureAwait(false);
        if (local is null || (owned is null && local is not { Marker: not null, IsPersistent: true }))
            return null;

        // 'virsh metadata --remove' would leave an empty <metadata/> behind.
        await client.DefineAsync(local.Xml).ConfigureAwait(false);
        var released = $"{local.Name} is an ordinary domain on {settings.Node} again";

        // A stale copy must not autostart. A running domain is not stale.
        if (_lastCommitted is null || (owned is null && !local.IsActive))
            return $"{released}, with autostart off. If another host has it too, undefine it here";
        if (DomainBundle.Decode(_lastCommitted).HadAutostart)
            await client.SetAutostartAsync(uuid, isOn: true).ConfigureAwait(false);
        return released;
    }

    private string SaveXml(LocalDomain local)
    {
        var path = Path.Combine(settings.StateDirectory, $"{uuid}.xml");
        AtomicFile.Write(path, local.Xml, FileStyle.GuestState);
        return path;
    }

    /// <summary>Whether the local definition is the committed one, or a later change of it.</summary>
    private bool IsCurrent(LocalDomain local, DriverDefinition committed)
    {
        if (committed.Source == settings.Node)
            return !_revision.IsRolledBack(local, () => DomainBundle.Decode(committed));
        if (local.Marker is { } marker && marker.Node == settings.Node.Value)
            return local.IsPersistent && marker.Revision >= committed.Revision;

        // It was defined by 'virsh migrate --persistent'.
        return local is { IsActive: true, IsPersistent: true };
    }

    private DomainMarker MarkerOf(ResourceId id, DriverDefinition committed) =>
        new(id.ToString(), settings.Node.Value, committed.Revision);

    private async Task RestoreSnapshotsAsync(DriverDefinition committed)
    {
        if (IsMigratingAway || !File.Exists(SnapshotsPending))
            return;
        await client.RedefineSnapshotsAsync(uuid, DomainBundle.Decode(committed).Snapshots).ConfigureAwait(false);
        File.Delete(SnapshotsPending);
    }

    // 'virsh migrate --persistent' defines the domain here, and leaves its checkpoints on the source.
    private void NoteManualArrival(LocalDomain local, DriverDefinition committed)
    {
        if (committed.Source != settings.Node && local.Marker?.Node != settings.Node.Value)
            Checkpoints.Expect(DomainBundle.Decode(committed));
    }

    private Task RestoreCheckpointsAsync(LocalDomain local, DriverDefinition committed) =>
        Checkpoints.ArePending ? Checkpoints.RestoreAsync(local, DomainBundle.Decode(committed)) : Task.CompletedTask;

    private DomainBundle Bundle(
        LocalDomain local, IReadOnlyList<DomainSnapshot> snapshots, DomainBundle? committed, bool isOff)
    {
        // Live changes survive a crash, but not a shutdown or an offline change of the disks.
        var persistent = DomainElements.Parse(local.Xml);
        var keepsDevices = !isOff && committed is not null
            && LiveChanges.HaveSameDisks(persistent, DomainElements.Parse(committed.Xml));
        var edits = local.LiveXml is { } live ? LiveEdits.Between(persistent, DomainElements.Parse(live), committed)
            : keepsDevices ? LiveEdits.WhileDown(persistent, committed!)
            : [];
        var devices = local.LiveDevices ?? (keepsDevices ? committed!.LiveDevices : []);
        var bundle = new DomainBundle(
            local.Xml, devices, snapshots, _cache.Firmware.Read(committed?.State), [],
            committed?.HadAutostart ?? local.HasAutostart)
        {
            RunningCpu = local.IsActive ? local.Cpu : committed?.RunningCpu,
            RunningSecurity = local.IsActive ? local.Security : committed?.RunningSecurity,
            StateSharing = _cache.Firmware.Sharing(local.IsActive ? null : committed?.StateSharing),
        }.WithEdits(edits);
        foreach (var address in HostDevices.PciAddresses(bundle.Effective()))
        {
            var known = local.IsActive ? null : committed?.PciModels.GetValueOrDefault(address);
            bundle.PciModels[address] = known ?? HostDevices.PciModel(address) ?? "unknown";
        }

        return bundle;
    }
}
