using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Checks;

/// <summary>The checklist's entry for hardware virtualization.</summary>
internal static class VirtualizationCheck
{
    public static ReadinessPoint Judge(string hypervisor, string accelerator, bool isArbiter, bool hasKvm)
    {
        const string EnableKvm = "Enable VT-x or AMD-V in the firmware";
        const string SelectKvm = "Set akkaha.hypervisor.qemu.accelerator = kvm on every node, then restart the guests";

        // Proxmox takes the accelerator from each VM's configuration, so our setting says nothing about it.
        var isProxmox = hypervisor == "proxmox";
        var problem = hypervisor switch
        {
            _ when isArbiter => null,
            "qemu" or "libvirt" when accelerator == "tcg" => "guests run on an emulated CPU, which is many times slower",
            "qemu" or "libvirt" or "proxmox" when !hasKvm => "this host has no /dev/kvm, so KVM guests cannot start here",
            _ => null,
        };
        var remedy = isProxmox || accelerator == "kvm" ? EnableKvm : hasKvm ? SelectKvm : $"{EnableKvm}. {SelectKvm}";
        return new ReadinessPoint("Hardware virtualization", problem, remedy);
    }
}
