using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>Holds the QEMU processes of a Linux host. Only the feeder's thread uses it.</summary>
internal sealed class HoldHost(FeederSettings settings, HostGuests guests, TimeProvider time, Action<string> log)
    : IHoldHost, IDisposable
{
    private sealed record Chosen(ResourceId Id, KnownProcess Process, HoldCheck Check, FrozenGroup Group)
    {
        // Null for a guest in a migration.
        public GuestPause? Pause { get; init; }

        // Null until it is frozen. One that was exiting by then may have unknown connections, and must be gone.
        public List<TcpSocket>? Connections { get; private set; }

        public bool IsAlive => Process.Exists() && ProcessStat.Read(Process.Id) is { IsDead: false };

        // A process that has given up its memory is exiting, and runs no code of its own any more.
        public bool CanRun => IsAlive && ProcessStat.Read(Process.Id) is { HasMemory: true };

        public void Freeze()
        {
            try
            {
                Group.Freeze();
                var connections = ProcessSockets.OutgoingConnections(Process.Id).ToList();
                Connections = CanRun ? connections : null;
            }
            catch (IOException) when (!CanRun)
            {
                // One guest's death must not cost the others their hold.
            }
        }
    }

    private readonly NfsLockRecovery _lockRecovery = new(time);
    private List<Chosen> _chosen = [];
    private StorageFilter? _filter;

    public ImmutableSortedSet<ResourceId> Resuming =>
        [.. _chosen.Where(guest => guest.Pause is { IsPaused: true }).Select(guest => guest.Id)];

    public bool IsAnyAlive => _chosen.Exists(guest => guest.IsAlive);

    private List<Chosen> Held => _chosen.FindAll(guest => guest.Pause is not null);

    /// <summary>Runs the steps of a hold that change nothing. This alone may be called from any thread.</summary>
    public void WarmUp()
    {
        _ = StorageFilter.Problem();
        foreach (var vm in Platforms.VmsIn(settings.RunDirectory, settings.LibvirtUri, time).Take(1))
            _ = (HoldCheck.Of(vm.Process), ProcessSockets.OutgoingConnections(vm.Process.Id).ToList());
    }

    public ImmutableSortedSet<ResourceId> Choose(IReadOnlySet<ResourceId> permitted, IReadOnlySet<ResourceId> migrating)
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
            var group = new FrozenGroup(process.Id);
            chosen.Add(new(vm.Id, process, check, group) { Pause = migrating.Contains(vm.Id) ? null : pause });
        }

        _chosen = chosen;
        return [.. Held.Select(guest => guest.Id)];
    }

    public void FreezeMigrating() => _chosen.FindAll(guest => guest.Pause is null).ForEach(guest => guest.Freeze());

    public void Hold()
    {
        // The watchdog is not fed meanwhile. A guest that has not stopped by then sees its clock jump, and no more.
        _ = Task.WhenAll(Held.Select(guest => guest.Pause!.PauseAsync())).Wait(settings.FeedInterval);
        Held.ForEach(guest => guest.Freeze());
        // Guests that are killed instead may leave writes behind too.
        var marked = guests.Known.SelectMany(guest => guest.WrittenOnShares).Select(NfsServer.Of).OfType<NfsServer>();
        _filter = new StorageFilter(
            settings.Name,
            [.. _chosen.SelectMany(guest => guest.Check.Servers).Union(marked)],
            [.. _chosen.SelectMany(guest => guest.Connections ?? [])]);
        _filter.Install();
    }

    public void Verify()
    {
        if (_chosen.Find(guest => !guest.Group.IsFrozen && guest.CanRun) is { } thawed)
            throw new IOException($"the cgroup of {thawed.Id} is not frozen");
        _filter!.Verify();
    }

    public bool IsAllElseGone() => guests.AreGone(
        _chosen.Where(guest => guest is { Connections: not null, IsAlive: true }).Select(g => g.Process.Id).ToHashSet(),
        _filter!.Covers);

    public bool IsEmpty() => guests.AreGone();

    public void Release()
    {
        if (Held.Exists(guest => guest is { Check.Servers.Count: > 0, CanRun: true }))
            _lockRecovery.Allow();
        _filter?.Lift();
        _filter = null;
        foreach (var guest in _chosen)
        {
            guest.Group.Thaw();
            guest.Pause?.Resume();
        }
    }

    public void Dispose()
    {
        _filter?.Dispose();
        _lockRecovery.Dispose();
    }
}
