using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>
/// Notices that a managed guest was destroyed, even if a new one got its number before the next poll, or while the
/// daemon was down. Nothing in a configuration identifies a guest, so the evidence is a new task that destroyed it.
/// </summary>
/// <param name="host">This node, whose task log lists the guests that were destroyed on it.</param>
/// <param name="directory">Has a file for each guest, with the tasks that preceded its arrival.</param>
internal sealed class DestroyedGuests(ProxmoxHost host, string directory)
{
    private readonly Lock _lock = new();
    private Dictionary<ResourceId, string[]>? _earlier;
    private (DateTime Stamp, ILookup<string, string> ByVmid)? _tasks;

    /// <summary>Sets the managed guests whose configuration was last read on this node.</summary>
    public void Track(IReadOnlyCollection<ResourceId> guests)
    {
        lock (_lock)
        {
            if (_earlier?.Count == guests.Count && guests.All(_earlier.ContainsKey))
                return;
            try
            {
                var files = Directory.GetFiles(Directory.CreateDirectory(directory).FullName);
                foreach (var file in files.Except(guests.Select(FileOf)))
                    File.Delete(file);
                foreach (var id in guests.Where(id => !File.Exists(FileOf(id))))
                    AtomicFile.Write(FileOf(id), string.Join('\n', Tasks(id)), FileStyle.Durable);
                _earlier = guests.ToDictionary(id => id, id => File.ReadAllLines(FileOf(id)));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // A full disk must not stop the polls. The next one tries again.
                _earlier = null;
            }
        }
    }

    public bool Contains(ResourceId id)
    {
        lock (_lock)
            return _earlier?.GetValueOrDefault(id) is { } earlier && Tasks(id).Except(earlier).Any();
    }

    private string FileOf(ResourceId id) => Path.Combine(directory, VmDefinition.NameOf(id));

    private IEnumerable<string> Tasks(ResourceId id)
    {
        var stamp = File.GetLastWriteTimeUtc(host.Tasks + "/active");
        if (_tasks?.Stamp != stamp)
        {
            var destroyed = ProxmoxTask.History(host).Where(task => task is { IsDestruction: true, IsOk: true });
            _tasks = (stamp, destroyed.ToLookup(task => task.Vmid, task => task.Upid));
        }

        return _tasks.Value.ByVmid[ProxmoxHost.Vmid(id)];
    }
}
