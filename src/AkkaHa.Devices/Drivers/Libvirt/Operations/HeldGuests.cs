using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Drivers.Libvirt.Operations;

/// <summary>The <see cref="HeldGuest"/>s of this host. Each ends with an exit, which may name its successor.</summary>
internal sealed class HeldGuests(LibvirtFiles files, ExitWatchers watchers, TimeProvider time)
{
    // No process follows a revert to the snapshot of a domain that was off. Otherwise only the guard lies in between.
    private static readonly TimeSpan _revertTimeout = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, HeldGuest> _held = new(StringComparer.Ordinal);

    public ICollection<HeldGuest> All => _held.Values;

    public HeldGuest? Find(ResourceId id) => _held.GetValueOrDefault(VmDefinition.NameOf(id));

    public HeldGuest Saved(string name, Guid uuid, string domain, int process)
    {
        var isManaged = HasManagedSave(domain) == true;
        var command = isManaged ? $"virsh start {DomainArgument.ForOperator(domain, uuid)}" : "virsh restore FILE";
        var restore = new GuestOperation(OperationKind.Saved, $"its restore from saved memory ({command})");
        return new(name, uuid, domain, process, restore with { IsManagedSave = isManaged })
        {
            Abandoned = () => isManaged && HasManagedSave(domain) == false ? "its saved memory was removed" : null,
        };
    }

    public HeldGuest Reverting(LibvirtGuest guest)
    {
        var began = time.GetTimestamp();
        var revert = new GuestOperation(OperationKind.Task, "a revert to a snapshot");
        return new(guest.Name, guest.Uuid, guest.Domain, guest.Process.Id, revert)
        {
            Abandoned = () => time.GetElapsedTime(began) >= _revertTimeout ? "a revert has left it off" : null,
        };
    }

    /// <summary>Whether libvirt has an image of <c>virsh managedsave</c>; null if that cannot be read now.</summary>
    public bool? HasManagedSave(string domain)
    {
        try
        {
            return File.Exists(files.Local(files.ManagedSave(domain)));
        }
        catch (IOException)
        {
            return null;
        }
    }

    public void Add(HeldGuest guest) => _held[guest.Name] = guest;

    /// <summary>Lets the held guest of that name, if any, go on in a new process.</summary>
    public void HandTo(LibvirtGuest successor)
    {
        if (!_held.TryRemove(successor.Name, out var held))
            return;
        (successor.Predecessor, successor.IsClaimed) = (held, true);
        var exit = held.Exit(GuestExitReason.Stopped, $"{held.Name} goes on in the process {successor.Process.Id}.");
        watchers.Notify(exit with { Successor = successor.Process.Id });
    }

    /// <returns>Whether it was still held.</returns>
    public bool End(HeldGuest guest, GuestExitReason reason, string why)
    {
        if (!_held.TryRemove(KeyValuePair.Create(guest.Name, guest)))
            return false;
        watchers.Notify(guest.Exit(reason, $"{guest.Name} has no process: {why}."));
        return true;
    }
}
