using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>A QEMU process in a hold.</summary>
internal sealed class ChosenVm(ResourceId id, KnownProcess process, HoldCheck check) : ChosenGuest(id, check)
{
    private readonly FrozenGroup _group = new(process.Id);

    public KnownProcess Process => process;

    public override bool CanRun => StatOf(process) is { IsDead: false, HasMemory: true };

    protected override IEnumerable<KnownProcess> Processes => [process];

    public override void Verify()
    {
        if (!_group.IsFrozen && CanRun)
            throw new IOException($"the cgroup of {Id} is not frozen");
    }

    public override void Release()
    {
        _group.Thaw();
        Pause?.Resume();
    }

    protected override void Secure()
    {
        _group.Freeze();
        Connections = [.. ProcessSockets.OutgoingConnections(process.Id)];
    }
}
