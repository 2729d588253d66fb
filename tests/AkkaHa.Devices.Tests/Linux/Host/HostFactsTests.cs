using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Tests.Linux.Host;

[Trait("Tier", "Quick")]
public sealed class HostFactsTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("flags\t\t: fpu vmx aes", "/dev/null", "kvm")]
    [InlineData("flags\t\t: fpu hypervisor svm", "/dev/null", "kvm")]
    [InlineData("flags\t\t: fpu vmx aes", "/dev/no-such-device", "tcg")]
    [InlineData("flags\t\t: fpu hypervisor svm_lock", "/dev/null", "tcg")]
    [InlineData("Features\t: fp asimd", "/dev/null", "tcg")]
    public void KVM_is_chosen_only_if_its_device_opens_and_the_CPU_supports_it(string cpu, string device, string expected)
    {
        File.WriteAllText(_file, $"processor\t: 0\n{cpu}\n");

        Assert.Equal(expected, HostFacts.DetectAccelerator(_file, device));
    }

    [Theory]
    [InlineData(64_000, 57_600)]
    [InlineData(4096, 3072)]
    [InlineData(1980, 1024)]
    [InlineData(900, 900)]
    public void Guests_get_the_memory_that_the_host_can_spare(int totalMib, int expected)
    {
        File.WriteAllText(_file, FormattableString.Invariant($"MemTotal:       {totalMib * 1024} kB\n"));

        Assert.Equal(expected, HostFacts.GuestMemoryMib(_file));
    }
}
