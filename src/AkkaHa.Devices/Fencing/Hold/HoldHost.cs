using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>Holds the VMs and containers of a Linux host. Only the feeder's thread uses it.</summary>
internal sealed class HoldHost(FeederSettings settings, HostGuests guests, TimeProvider time, Action<string> log)
    : IHoldHost, IDisposable
{
    private readonly NfsLockRecovery _lockRecovery = new(time);
    private List<ChosenGuest> _chosen = [];
    private StorageFilter? _filter;
    private StorageFilter? _seal;

    public ImmutableSortedSet<ResourceId> Resuming =>
        [.. _chosen.Where(guest => guest.Pause is { IsPaused: true }).Select(guest => guest.Id)];

    public bool IsAnyAlive => _chosen.Exists(guest => guest.IsAlive);

    private List<ChosenGuest> Held => _chosen.FindAll(guest => guest.IsHeld);

    /// <summary>Runs the steps of a hold that change nothing. This alone may be called from any thread.</summary>
    public void WarmUp()
    {
        _ = StorageFilter.Problem();
        foreach (var vm in Platforms.VmsIn(settings.RunDirectory, settings.LibvirtUri, time).Take(1))
            _ = (HoldCheck.Of(vm.Process), ProcessSockets.OutgoingConnections(vm.Process.Id).ToList());
        foreach (var container in Platforms.ContainersIn(settings.RunDirectory).Take(1))
            _ = ContainerCheck.Of(container);
    }

    public ImmutableSortedSet<ResourceId> Choose(IReadOnlySet<ResourceId> permitted, IReadOnlySet<ResourceId> migrating)
    {
        List<ChosenGuest> chosen = [];
        var vms = Platforms.VmsIn(settings.RunDirectory, settings.LibvirtUri, time);
        foreach (var vm in vms.Where(vm => permitted.Contains(vm.Id)))
        {
            var (process, check) = (new KnownProcess(vm.Process.Id, vm.Process.Stat.StartTicks), HoldCheck.Of(vm.Process));
            if (!Passes(vm.Id, check))
                continue;
            // The last hold may not have resumed it yet.
            var pause = _chosen.OfType<ChosenVm>().FirstOrDefault(guest => guest.Process == process)?.Pause
                ?? new GuestPause(process, vm.Monitor, time);
            var isMigrating = migrating.Contains(vm.Id);
            var isHeld = !isMigrating && check.Obstacle is null;
            chosen.Add(
                new ChosenVm(vm.Id, process, check) { IsMigrating = isMigrating, Pause = isHeld ? pause : null });
        }

        chosen.AddRange(
            from container in Platforms.ContainersIn(settings.RunDirectory)
            where permitted.Contains(container.Id)
            let check = ContainerCheck.Of(container)
            where Passes(container.Id, check)
            select new ChosenContainer(container, check) { IsMigrating = migrating.Contains(container.Id) });
        _chosen = chosen;
        return [.. Held.Select(guest => guest.Id)];
    }

    public void FreezeUnheld() => _chosen.FindAll(guest => !guest.IsHeld).ForEach(guest => guest.Freeze());

    public void Hold()
    {
        guests.HasUnseenWrites = _chosen.Exists(guest => guest.MayLeaveWrites);
        // The watchdog is not fed meanwhile. A guest that has not stopped by then sees its clock jump, and no more.
        _ = Task.WhenAll(Held.Select(guest => guest.Pause?.PauseAsync()).OfType<Task>()).Wait(settings.FeedInterval);
        Held.ForEach(guest => guest.Freeze());
        // Guests that are killed instead may leave writes behind too.
        var marked = guests.Known.SelectMany(guest => guest.WrittenOnShares).Select(NfsServer.Of).OfType<NfsServer>();
        _filter = new StorageFilter(
            settings.Name,
            [.. _chosen.SelectMany(guest => guest.Check.Servers).Union(marked)],
            [.. _chosen.SelectMany(guest => guest.Connections)]);
        _filter.Install();
    }

    public void Seal(IReadOnlyList<int> clusterPorts)
    {
        if (_seal is not null || clusterPorts.Count == 0 || _chosen.TrueForAll(guest => guest.Check.Obstacle is null))
            return;
        log("a killed guest waits for its storage: blocking the connections that this host opens");
        guests.HasUnseenWrites = true;
        _seal = StorageFilter.Seal(settings.Name, clusterPorts);
        _seal.Install();
    }

    public void Verify()
    {
        _chosen.ForEach(guest => guest.Verify());
        _filter!.Verify();
        _seal?.Verify();
    }

    public bool IsAllElseGone()
    {
        var byFilter = _chosen.ToLookup(guest => guest.Check.Obstacle is null);
        List<ChosenGuest> behindSeal = _seal is null ? [] : [.. byFilter[false]];
        return guests.AreGone(
            byFilter[true].Concat(behindSeal).SelectMany(guest => guest.Secured).ToHashSet(),
            _filter!.Covers,
            behindSeal.Select(guest => guest.Id).ToHashSet());
    }

    public bool IsEmpty() => guests.AreGone();

    public void Release()
    {
        if (Held.Exists(guest => guest is { Check.Servers.Count: > 0, CanRun: true }))
            _lockRecovery.Allow();
        _filter?.Lift();
        _filter = null;
        _seal?.Lift();
        _seal = null;
        _chosen.ForEach(guest => guest.Release());
        guests.HasUnseenWrites = false;
    }

    public void Dispose()
    {
        _filter?.Dispose();
        _seal?.Dispose();
        _lockRecovery.Dispose();
    }

    private bool Passes(ResourceId id, HoldCheck check)
    {
        if (check.Obstacle is { } why)
            log($"{id} cannot be held: {why}");
        return check.Obstacle is null || check.IsStoppedBySeal;
    }
}
