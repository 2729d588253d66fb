using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Checks;

/// <summary>The checklist's entry for hardware virtualization.</summary>
internal static class VirtualizationCheck
{
    public static ReadinessPoint Judge(DriverType driver, string? accelerator, bool hasKvm)
    {
        const string EnableKvm = "Enable VT-x or AMD-V in the firmware";
        const string SelectKvm = "Set akkaha.hypervisor.qemu.accelerator = kvm on every node, then restart the guests";

        var problem = driver.Acceleration switch
        {
            Acceleration.Unknown => null,
            Acceleration.NodeSetting when accelerator == "tcg" =>
                "guests run on an emulated CPU, which is many times slower",
            _ => hasKvm ? null : "this host has no /dev/kvm, so KVM guests cannot start here",
        };
        var needsNoSetting = driver.Acceleration == Acceleration.GuestSetting || accelerator == "kvm";
        var remedy = needsNoSetting ? EnableKvm : hasKvm ? SelectKvm : $"{EnableKvm}. {SelectKvm}";
        return new ReadinessPoint("Hardware virtualization", problem, remedy);
    }
}
