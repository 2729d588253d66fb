using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>
/// A container in a hold. The kernel would still answer for its addresses and retransmit its data, so the host's ends
/// of its NICs go down.
/// </summary>
/// <remarks>
/// Its inner cgroup is frozen. LXC and Proxmox freeze and thaw the outer one, so neither undoes the other. The monitor
/// keeps running, because it unmounts the volumes after a kill.
/// </remarks>
internal sealed class ChosenContainer(HostContainer container, HoldCheck check) : ChosenGuest(container.Id, check)
{
    private readonly string _switch = container.InnerGroup + "/cgroup.freeze";
    private KnownProcess? _init;
    private List<NetworkLink> _ports = [];
    private List<NetworkLink> _lowered = [];
    private bool _mustThaw;

    // A loop device and the file system on it have caches of their own.
    public override bool MayLeaveWrites => Check.Servers.Count > 0;

    public override bool CanRun => container.Processes().Exists(process => process.HasMemory);

    protected override IEnumerable<KnownProcess> Processes =>
        [new(container.Monitor.Id, container.Monitor.StartTicks), .. _init is { } init ? [init] : (KnownProcess[])[]];

    private bool IsFrozen => ProcFs.OrDefault(() => File.ReadAllText(_switch)) is ['1', ..];

    public override void Verify()
    {
        if (!(IsFrozen && ContainerCheck.IsConfined(container)) && CanRun)
            throw new IOException($"the cgroup of {Id} is not frozen");
        if (Current(_ports).Find(port => port.IsUp) is { } port)
            throw new IOException($"the port {port.Name} of {Id} is up");
    }

    public override void Release()
    {
        // The connections of a dead container outlive it, and must not get through.
        if (_init is { } init && IsLiving(init))
            Current(_lowered).ForEach(port => port.Set(isUp: true));
        if (_mustThaw && File.Exists(_switch))
            File.WriteAllText(_switch, "0");
        (_lowered, _mustThaw) = ([], false);
    }

    protected override void Secure()
    {
        _mustThaw |= !IsFrozen;
        File.WriteAllText(_switch, "1");
        var init = container.Processes().FirstOrDefault() ?? throw new IOException($"{Id} has no process");
        _init = new(init.Id, init.StartTicks);
        _ports = NetworkLink.LeadingTo(init.Id);
        _lowered = _ports.FindAll(port => port.IsUp);
        _lowered.ForEach(port => port.Set(isUp: false));
    }

    private static List<NetworkLink> Current(List<NetworkLink> ports) =>
        ports.Count == 0 ? [] : NetworkLink.All().FindAll(link => ports.Exists(port => port.Index == link.Index));
}
