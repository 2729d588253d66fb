using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Hold;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Node;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands.Doctor;

/// <summary>Names the guests that a reboot of the only switch would kill, because they cannot be held.</summary>
internal static class HoldFindings
{
    public static async Task<IEnumerable<Finding>> RunAsync(NodeSettings settings)
    {
        var state = new FreezeFile(settings.Hypervisor.RunDirectory).Load()?.State;
        if (settings.Watchdog.Device is null || !settings.Lease.Freezes || settings.Lease.HoldLimit == TimeSpan.Zero
            || state is not { Permit: not null, DeniedAsOf: null, Proposed.NeedsStorage: true })
            return [];
        var feeder = DeviceFactory.FeederOf(settings);
        var checks = Platforms.VmsIn(feeder.RunDirectory, feeder.LibvirtUri, SystemClock.Instance)
            .DistinctBy(vm => vm.Id).ToDictionary(vm => vm.Id, vm => HoldCheck.Of(vm.Process));
        foreach (var container in Platforms.ContainersIn(feeder.RunDirectory))
        {
            var client = new FeederClient(feeder, [], SystemClock.Instance);
            checks[container.Id] = await client.ContainerProblemAsync().ConfigureAwait(false) is { } problem
                ? new(problem, [], UsesCeph: false)
                : ContainerCheck.Of(container);
        }

        return Of(state, checks, StorageFilter.Problem());
    }

    /// <param name="state">The state that the daemon has saved.</param>
    /// <param name="checks">The guests that run here.</param>
    /// <param name="filterProblem">Why no packet filter can be installed; null if it can.</param>
    public static IEnumerable<Finding> Of(
        FreezeState state, IReadOnlyDictionary<ResourceId, HoldCheck> checks, string? filterProblem)
    {
        if (!state.MayHold)
        {
            yield return Open(state.Permit!.AllowsHold
                ? "This node holds no guests until its next reboot: its watchdog feeder is of an earlier version."
                : "This node has no permit to hold guests yet. Run 'akkaha doctor' again in a minute.");
            yield break;
        }

        if (filterProblem is not null)
            yield return Open($"This node cannot hold guests on NFS or Ceph, and would kill all: {filterProblem}.");
        var guests = state.Permit!.Guests.Except(state.Permit.Migrating).Except(state.Spared);
        var obstacles = guests.Select(id => (Id: id, Why: Obstacle(checks.GetValueOrDefault(id))))
            .Where(guest => guest.Why is not null).ToList();
        var after = ToleranceCheck.Text(state.Proposed.Ttl + state.Overrun);
        foreach (var (id, why) in obstacles)
        {
            yield return Open(
                $"{id} cannot be held, and is killed after {after} without quorum and storage heartbeat: {why}.");
        }

        if (obstacles.Count == 0 && filterProblem is null && !guests.IsEmpty)
            yield return new(false, "All guests of this node can be held.");
    }

    private static string? Obstacle(HoldCheck? check) =>
        check is null ? "it has no process of the qemu, libvirt or proxmox driver" : check.Obstacle;

    private static Finding Open(string text) => new(false, text) { IsOpen = true };
}
