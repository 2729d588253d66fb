using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Inventory;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Watchdog;

namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>Holds the QEMU processes of a Linux host. Only the feeder's thread uses it.</summary>
internal sealed class HoldHost(FeederSettings settings, HostGuests guests, TimeProvider time, Action<string> log)
    : IHoldHost, IDisposable
{
    private sealed record Chosen(ResourceId Id, KnownProcess Process, HoldCheck Check, GuestPause Pause, FrozenGroup Group)
    {
        public bool IsAlive => Process.Exists() && ProcessStat.Read(Process.Id) is { IsDead: false };

        // A process that has given up its memory is exiting, and runs no code of its own any more.
        public bool CanRun => IsAlive && ProcessStat.Read(Process.Id) is { HasMemory: true };
    }

    private List<Chosen> _chosen = [];
    private StorageFilter? _filter;

    public ImmutableSortedSet<ResourceId> Resuming => [.. _chosen.Where(guest => guest.Pause.IsPaused).Select(g => g.Id)];

    public bool IsAnyAlive => _chosen.Exists(guest => guest.IsAlive);

    /// <summary>Runs the steps of a hold that change nothing. This alone may be called from any thread.</summary>
    public void WarmUp()
    {
        _ = StorageFilter.Problem();
        foreach (var vm in Platforms.VmsIn(settings.RunDirectory, settings.LibvirtUri, time).Take(1))
            _ = (HoldCheck.Of(vm.Process), ProcessSockets.OutgoingConnections(vm.Process.Id).ToList());
    }

    public ImmutableSortedSet<ResourceId> Choose(IReadOnlySet<ResourceId> permitted)
    {
        List<Chosen> chosen = [];
        var vms = Platforms.VmsIn(settings.RunDirectory, settings.LibvirtUri, time);
        foreach (var vm in vms.Where(vm => permitted.Contains(vm.Id)))
        {
            var (process, check) = (new KnownProcess(vm.Process.Id, vm.Process.Stat.StartTicks), HoldCheck.Of(vm.Process));
            if (check.Obstacle is { } why)
            {
                log($"{vm.Id} cannot be held: {why}");
                continue;
            }

            // The last hold may not have resumed it yet.
            var pause = _chosen.Find(guest => guest.Process == process)?.Pause ?? new GuestPause(process, vm.Monitor, time);
            chosen.Add(new(vm.Id, process, check, pause, new FrozenGroup(process.Id)));
        }

        _chosen = chosen;
        return [.. chosen.Select(guest => guest.Id)];
    }

    public void Hold()
    {
        // The watchdog is not fed meanwhile. A guest that has not stopped by then sees its clock jump, and no more.
        _ = Task.WhenAll(_chosen.Select(guest => guest.Pause.PauseAsync())).Wait(settings.FeedInterval);
        foreach (var guest in _chosen)
            guest.Group.Freeze();
        // Guests that are killed instead may leave writes behind too.
        var marked = guests.Known.SelectMany(guest => guest.WrittenOnShares).Select(NfsServer.Of).OfType<NfsServer>();
        _filter = new StorageFilter(
            settings.Name,
            [.. _chosen.SelectMany(guest => guest.Check.Servers).Union(marked)],
            [.. _chosen.SelectMany(guest => ProcessSockets.OutgoingConnections(guest.Process.Id))]);
        _filter.Install();
    }

    public void Verify()
    {
        if (_chosen.Find(guest => !guest.Group.IsFrozen && guest.CanRun) is { } thawed)
            throw new IOException($"the cgroup of {thawed.Id} is not frozen");
        _filter!.Verify();
    }

    public bool IsAllElseGone() => guests.AreGone(
        _chosen.Where(guest => guest.IsAlive).Select(guest => guest.Process.Id).ToHashSet(), _filter!.Covers);

    public bool IsEmpty() => guests.AreGone();

    public void Release()
    {
        _filter?.Lift();
        _filter = null;
        foreach (var guest in _chosen)
        {
            guest.Group.Thaw();
            guest.Pause.Resume();
        }
    }

    public void Dispose() => _filter?.Dispose();
}
