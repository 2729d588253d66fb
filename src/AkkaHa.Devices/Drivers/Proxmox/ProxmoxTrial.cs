using AkkaHa.Devices.Host.Standby;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>Starts Proxmox's QEMU paused. <c>qm</c> would need a VM that all nodes list.</summary>
internal sealed class ProxmoxTrial(ProxmoxHost host, IToolRunner tools) : IStartTrial
{
    private string Qemu => host.Root + "/usr/bin/kvm";

    public IEnumerable<string> Directories() => [host.Root + "/run", host.Root + "/var/lock", host.Tasks];

    public string Conditions() => TrialQemu.Installation(path => host.Root + path);

    // Containers, and VMs with 'kvm: 0', run on a host without KVM. Each VM's own check covers that.
    public Task<string?> RunAsync(CancellationToken cancellationToken) => File.Exists(Qemu)
        ? TrialQemu.RunAsync(tools, Qemu, ["-machine", "accel=kvm:tcg"], cancellationToken)
        : Task.FromResult<string?>(null);
}
