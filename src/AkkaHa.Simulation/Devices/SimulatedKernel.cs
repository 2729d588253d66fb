using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// What a simulated machine shows its VM host without a driver: who writes which disk. A scan finds no process, because
/// the VM host would inspect it in the real <c>/proc</c>. Each guest is found through its driver instead.
/// </summary>
internal sealed class SimulatedKernel(Machine machine) : IProcessTable, IHostDisks
{
    public int Cpus => 8;

    public GuestMatcher Matcher => GuestMatcher.Empty;

    public IReadOnlyList<DiskWriter> Writers(OpenFileTable files, out IReadOnlyList<GuestCopy> copies)
    {
        copies = Scan();
        return [.. machine.Guests.Values.Select(g => Writer(g.Definition.GuestName, g.ProcessId, g.Disks))];
    }

    public IEnumerable<DiskWriter> OtherWriters(IEnumerable<GuestTraits> guests) =>
        [Writer("a rescue system", 0, machine.AttachedDisks.Select(SharedDisks.Resolve))];

    public bool HasQueuedWrites(GuestTraits guest) => machine.Watchdog.HoldHost.HasLeftWrites(guest.Id);

    public bool AreWritesOver(IReadOnlyList<GuestTraits> guests) => !guests.Any(HasQueuedWrites);

    public TimeSpan? StorageSilence(int pid)
    {
        var guest = machine.Guests.Values.FirstOrDefault(each => each.ProcessId == pid);
        if (guest?.Definition.Disks.Any(disk => SharedDisks.IsExport(disk.Path)) != true)
            return null;
        return machine.Storage == StorageState.Hanging ? TimeSpan.MaxValue : TimeSpan.Zero;
    }

    public bool DropUnsentWrites(IReadOnlyList<GuestTraits> guests) => true;

    public IReadOnlyList<NetworkMount> Shares() => [];

    public bool IsImage(string disk) => false;

    public Task<IEnumerable<KeyValuePair<string, ImmutableArray<string>>>> AliasesAsync(
        IEnumerable<VmDisk> disks, OpenFileTable files) =>
        Task.FromResult(Enumerable.Empty<KeyValuePair<string, ImmutableArray<string>>>());

    public Task<Dictionary<string, DiskOverlay>> OverlaysAsync(IEnumerable<string> disks, Predicate<string> isKnown) =>
        Task.FromResult<Dictionary<string, DiskOverlay>>([]);

    public IReadOnlyList<GuestCopy> Scan(bool isFresh = false) => [];

    public IEnumerable<FoundGuest> FindForeign(IReadOnlySet<Guid> described) => [];

    public IEnumerable<ForeignGuest> MeasureForeign(
        IEnumerable<GuestTraits> managed, IReadOnlyList<RunningGuest> listed) => [];

    public bool TakeNeedOfAliases() => false;

    public bool WasOomKilled(int pid) => false;

    public void Register(IEnumerable<GuestTraits> guests)
    {
    }

    public void Kill(int pid) => throw new InvariantViolation($"no scan has found the process {pid}");

    private static DiskWriter Writer(string name, int pid, IEnumerable<string> disks) =>
        new(name, pid, sought => disks.Intersect(sought.Disks.Select(SharedDisks.Resolve)).Any());
}
