using AkkaHa.Node.Checks;
using AkkaHa.Node.Embedding;

namespace AkkaHa.Node.Tests.Checks;

public sealed class VirtualizationCheckTests
{
    [Theory]
    [InlineData("proxmox", "tcg")]
    [InlineData("proxmox", "kvm")]
    [InlineData("libvirt", "kvm")]
    [InlineData("qemu", "kvm")]
    public void A_host_that_needs_KVM_passes_only_if_it_has_it(string hypervisor, string accelerator)
    {
        var missing = VirtualizationCheck.Judge(Plugins.BuiltIn.Driver(hypervisor), accelerator, hasKvm: false);

        Assert.Contains("no /dev/kvm", missing.Problem);
        Assert.Equal("Enable VT-x or AMD-V in the firmware", missing.Remedy);
        Assert.Null(VirtualizationCheck.Judge(Plugins.BuiltIn.Driver(hypervisor), accelerator, hasKvm: true).Problem);
    }

    [Theory]
    [InlineData(true, "Set akkaha.hypervisor.qemu.accelerator = kvm")]
    [InlineData(false, "Enable VT-x or AMD-V in the firmware. Set akkaha.hypervisor.qemu.accelerator = kvm")]
    public void Emulation_is_reported_with_the_steps_that_are_left(bool hasKvm, string remedy)
    {
        var point = VirtualizationCheck.Judge(Plugins.BuiltIn.Driver("qemu"), "tcg", hasKvm);

        Assert.Contains("emulated CPU", point.Problem);
        Assert.StartsWith(remedy, point.Remedy);
    }

    [Theory]
    [InlineData("command")]
    public void A_driver_without_QEMU_needs_no_KVM(string hypervisor) =>
        Assert.Null(VirtualizationCheck.Judge(Plugins.BuiltIn.Driver(hypervisor), "tcg", hasKvm: false).Problem);
}
