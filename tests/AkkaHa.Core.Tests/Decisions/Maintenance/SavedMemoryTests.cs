using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Maintenance;

/// <summary>vm:1 was saved with <c>virsh managedsave</c> on pve1.</summary>
public sealed class SavedMemoryTests
{
    private static readonly ResourceId _vm = Cluster.Vm(1);
    private readonly Cluster _cluster = new(3, hasManualTools: false);
    private readonly List<(string Node, bool MayRestore)> _starts = [];

    public SavedMemoryTests()
    {
        _cluster.Give(new RaiseFeatureLevel(FeatureLevel.Current));
        _cluster.Add(1, on: 1).Run();
        var saved = new GuestOperation(OperationKind.Saved, "its restore") { IsManagedSave = true };
        _cluster.Operate(1, node: 1, saved, Standstill.PlatformTask);
        _cluster.Run();
        _cluster.Fails = (_, node) =>
        {
            var order = Orders.Outstanding(_cluster.State, _cluster.Seen()).OfType<Order.Start>().SingleOrDefault();
            if (order is { IsConfirmation: false })
                _starts.Add((node.Value, order.MayRestoreMemory));
            return null;
        };
    }

    [Theory]
    [InlineData(ShutdownPolicy.Conditional)]
    [InlineData(ShutdownPolicy.Freeze)]
    [InlineData(ShutdownPolicy.Failover)]
    [InlineData(ShutdownPolicy.Migrate)]
    internal void It_waits_for_its_rebooting_host_and_is_restored_there(ShutdownPolicy policy)
    {
        Leave(policy);
        _cluster.Storages(1, ("nfs", false));

        _cluster.PowerOn(Cluster.Node(1));
        Assert.Equal(ActualState.Frozen, _cluster.Run()[1].Actual);
        _cluster.Storages(1, ("nfs", true));

        Assert.False(_cluster.Run()[1].HasSavedMemory);
        Assert.Equal([("pve1", true)], _starts);
    }

    [Fact]
    public void Its_memory_is_void_once_another_host_was_ordered_to_start_it()
    {
        Leave(ShutdownPolicy.Migrate);

        _cluster.Submit(new Thaw(_vm));
        _cluster.Run();

        Assert.Equal([("pve2", false)], _starts);
    }

    [Fact]
    public void A_stop_and_a_start_boot_it_because_its_disks_may_have_been_restored()
    {
        _cluster.Submit(new SetRequested(_vm, RequestedState.Stopped));
        _cluster.Run().Submit(new SetRequested(_vm, RequestedState.Started));
        _cluster.Run();

        Assert.Equal([("pve1", false)], _starts);
    }

    [Fact]
    public void Once_it_is_restored_it_leaves_like_any_guest()
    {
        _cluster.Operate(1, node: 1, operation: null);
        _cluster.Run().Submit(new SetShutdownPolicy(ShutdownPolicy.Migrate));

        _cluster.Submit(new BeginLeave(Cluster.Node(1), LeaveKind.Reboot));

        Assert.Equal("pve2", _cluster.Run().Where(1));
    }

    private void Leave(ShutdownPolicy policy)
    {
        _cluster.Submit(new SetShutdownPolicy(policy));
        _cluster.Submit(new BeginLeave(Cluster.Node(1), LeaveKind.Reboot));
        _cluster.Run().Leave(1);
        Assert.Equal(ActualState.Frozen, _cluster.Run()[1].Actual);
    }
}
