using System.Collections.Concurrent;
using System.ComponentModel;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Hypervisors.Volumes;

/// <summary>
/// Activates a logical volume of a shared volume group on the node where its guest starts, and deactivates it when the
/// guest's process has exited. LVM itself refuses to deactivate an open volume.
/// </summary>
/// <remarks>
/// During a migration both nodes need the volumes. They are therefore activated in shared mode (lvmlockd(8)), and
/// exclusively only if their type requires it. Without lvmlockd the two modes are the same.
/// </remarks>
/// <param name="storages">The storages that this node has.</param>
/// <param name="tools">Runs LVM's commands.</param>
public sealed class SharedVolumes(IEnumerable<StorageDefinition> storages, IToolRunner tools)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);
    private static readonly Dictionary<string, string?> Environment =
        new() { ["LC_ALL"] = "C", ["LANGUAGE"] = null, ["LVM_SUPPRESS_FD_WARNINGS"] = "1" };

    private readonly Lock _changing = new();
    private readonly Dictionary<ResourceId, string[]> _volumes = [];
    private readonly HashSet<ResourceId> _starting = [];
    private readonly ConcurrentDictionary<ResourceId, SemaphoreSlim> _locks = new();

    /// <summary>
    /// Activates a guest's volumes. They stay active at least until <see cref="StartedAsync"/> is called.
    /// </summary>
    /// <returns>Null on success, or else a sentence that says what is missing.</returns>
    public async Task<string?> ActivateAsync(VmDefinition definition, CancellationToken cancellationToken = default)
    {
        var volumes = VolumesOf(definition.Disks.Select(disk => disk.Path));
        if (volumes.Length == 0)
            return null;
        lock (_changing)
        {
            _volumes[definition.Id] = volumes;
            _starting.Add(definition.Id);
        }

        // A deactivation in progress would undo this activation.
        var guestLock = LockOf(definition.Id);
        await guestLock.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            foreach (var volume in volumes)
            {
                if (await ChangeAsync("sy", volume, cancellationToken).ConfigureAwait(false) is not null
                    && await ChangeAsync("ey", volume, cancellationToken).ConfigureAwait(false) is { } problem)
                    return $"its disk {volume} cannot be activated here: {problem}";
            }

            return null;
        }
        finally
        {
            guestLock.Release();
        }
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
                volumes = _starting.Contains(id) ? [] : _volumes.GetValueOrDefault(id, []);
            // A volume that cannot be deactivated is open in another process, and stays active.
            foreach (var volume in volumes)
                await ChangeAsync("n", volume, CancellationToken.None).ConfigureAwait(false);
        }
        finally
        {
            guestLock.Release();
        }
    }

    /// <summary>Registers the disks of guests that an earlier daemon may have started.</summary>
    public void Know(IEnumerable<GuestTraits> guests)
    {
        lock (_changing)
        {
            foreach (var guest in guests.Where(guest => !_volumes.ContainsKey(guest.Id)))
                _volumes[guest.Id] = VolumesOf(guest.AllDisks);
        }
    }

    private IEnumerable<string> Groups() => storages.Where(s => s is { Type: StorageType.Lvm, IsShared: true })
        .Select(s => Path.TrimEndingDirectorySeparator(s.Path) + "/");

    private SemaphoreSlim LockOf(ResourceId id) => _locks.GetOrAdd(id, _ => new SemaphoreSlim(1));

    private string[] VolumesOf(IEnumerable<string> disks) =>
        [.. disks.Where(disk => Groups().Any(group => disk.StartsWith(group, StringComparison.Ordinal))).Distinct()];

    private async Task<string?> ChangeAsync(string activation, string volume, CancellationToken cancellationToken)
    {
        try
        {
            var command = new ToolCommand("lvchange", ["--activate", activation, volume], Timeout)
            {
                Environment = Environment,
            };
            var result = await tools.RunAsync(command, cancellationToken).ConfigureAwait(false);
            return result.Succeeded ? null : result.TimedOut ? "lvchange timed out" : result.LastWords;
        }
        catch (Exception e) when (e is ToolMissingException or Win32Exception)
        {
            return e.Message;
        }
    }
}
