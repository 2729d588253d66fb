using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.San;

namespace AkkaHa.Devices.Host.Volumes;

/// <summary>
/// Gives the block devices of a guest their current size and mapping on the node where it starts. A logical volume of a
/// shared group that was inactive is deactivated again when the guest's process has exited.
/// </summary>
/// <param name="storages">The storages that this node has.</param>
/// <param name="tools">Runs LVM's commands.</param>
internal sealed class SharedVolumes(IEnumerable<StorageDefinition> storages, IToolRunner tools)
{
    private const string LockDaemon = "/run/lvm/lvmlockd.socket";

    private readonly Lvm _lvm = new(tools);
    private readonly LunSizes _luns = new(tools);
    private readonly Lock _changing = new();
    private readonly Dictionary<ResourceId, IReadOnlyList<string>> _defined = [];
    private readonly Dictionary<ResourceId, string[]> _used = [];
    private readonly HashSet<ResourceId> _starting = [];
    private readonly ConcurrentDictionary<ResourceId, SemaphoreSlim> _locks = new();

    internal ActivatedVolumes Activated { get; init; } = new(directory: null);

    internal Predicate<string> IsActive { get; init; } = volume => FileNumbers.Of(volume) is not null;

    /// <summary>Whether a start of the guest has passed the start guard, and has no process yet.</summary>
    internal Predicate<ResourceId> IsStartPending { get; init; } = _ => false;

    /// <summary>
    /// Activates a guest's volumes. They stay active at least until <see cref="StartedAsync"/> is called.
    /// </summary>
    /// <returns>Null on success, or else a sentence that says what is missing.</returns>
    public Task<string?> ActivateAsync(VmDefinition definition, CancellationToken cancellationToken = default)
    {
        lock (_changing)
            _starting.Add(definition.Id);
        return PrepareAsync(definition.Id, GuestTraits.Of(definition).AllDisks, cancellationToken);
    }

    /// <summary>Records that a start has finished. If it left nothing alive, the volumes are deactivated.</summary>
    public Task StartedAsync(ResourceId id, bool mayLive)
    {
        lock (_changing)
            _starting.Remove(id);
        return mayLive ? Task.CompletedTask : EndedAsync(id);
    }

    /// <summary>
    /// Deactivates the volumes of a guest whose process has exited, unless it is being started again.
    /// </summary>
    public async Task EndedAsync(ResourceId id)
    {
        var guestLock = LockOf(id);
        await guestLock.WaitAsync().ConfigureAwait(false);
        try
        {
            string[] volumes;
            lock (_changing)
                volumes = _starting.Contains(id) ? [] : _used.GetValueOrDefault(id, []);
            if (volumes.Length == 0 || IsStartPending(id))
                return;
            // libvirt's logical pools need their volumes to stay active, but lvmlockd's locks must be released.
            foreach (var volume in volumes.Where(volume => Activated.Contains(volume) || File.Exists(LockDaemon)))
            {
                if (await _lvm.DeactivateAsync(volume).ConfigureAwait(false) is null)
                    Activated.Remove(volume);
            }
        }
        finally
        {
            guestLock.Release();
        }
    }

    /// <summary>Registers the disks of guests that an earlier daemon or another program may start.</summary>
    public void Know(IEnumerable<GuestTraits> guests)
    {
        lock (_changing)
        {
            foreach (var guest in guests)
            {
                _defined[guest.Id] = guest.AllDisks;
                if (!_used.ContainsKey(guest.Id))
                    _used[guest.Id] = VolumesOf(guest.AllDisks);
            }
        }
    }

    /// <summary>Activates a guest's volumes for a start that the start guard has permitted.</summary>
    internal Task<string?> ActivatePermittedAsync(ResourceId id, CancellationToken cancellationToken)
    {
        IReadOnlyList<string> disks;
        lock (_changing)
            disks = _defined.GetValueOrDefault(id, []);
        return PrepareAsync(id, disks, cancellationToken);
    }

    private async Task<string?> PrepareAsync(ResourceId id, IReadOnlyList<string> disks, CancellationToken stop)
    {
        var devices = disks.Where(disk => disk.StartsWith("/dev/", StringComparison.Ordinal)).ToList();
        if (devices.Count == 0)
            return null;
        var volumes = VolumesOf(devices);
        lock (_changing)
            _used[id] = volumes;
        await _luns.RefreshAsync(devices.Except(volumes)).ConfigureAwait(false);

        // A deactivation in progress would undo this activation.
        var guestLock = LockOf(id);
        await guestLock.WaitAsync(stop).ConfigureAwait(false);
        try
        {
            foreach (var volume in volumes)
            {
                if (await ActivateAsync(volume, stop).ConfigureAwait(false) is { } problem)
                    return $"its disk {volume} cannot be activated here: {problem}";
            }

            return null;
        }
        finally
        {
            guestLock.Release();
        }
    }

    private async Task<string?> ActivateAsync(string volume, CancellationToken stop)
    {
        var isActive = IsActive(volume);
        if (!isActive)
            Activated.Add(volume);
        if (await _lvm.ActivateAsync(volume, isActive, stop).ConfigureAwait(false) is not { } problem)
            return null;

        // The volume may reach into a part of its LUN that this host has not seen yet.
        if (await _lvm.GroupsAsync(GroupOf(volume), stop).ConfigureAwait(false) is not [var group])
            return problem;
        await _luns.RefreshAsync(group.PhysicalVolumes).ConfigureAwait(false);
        return await _lvm.ActivateAsync(volume, IsActive(volume), stop).ConfigureAwait(false);
    }

    private string? GroupOf(string disk) => storages
        .FirstOrDefault(storage => storage is { Type: StorageType.Lvm, IsShared: true } && storage.Holds(disk))
        ?.VolumeGroup;

    private string[] VolumesOf(IEnumerable<string> disks) => [.. disks.Where(d => GroupOf(d) is not null).Distinct()];

    private SemaphoreSlim LockOf(ResourceId id) => _locks.GetOrAdd(id, _ => new SemaphoreSlim(1));
}
