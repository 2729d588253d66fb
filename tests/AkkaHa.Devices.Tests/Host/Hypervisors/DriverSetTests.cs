using AkkaHa.Core.Model;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Tests.Host.Hypervisors;

public sealed class DriverSetTests
{
    [Fact]
    public async Task Each_guest_goes_to_its_driver_and_the_gate_kills_those_of_all()
    {
        RecordingHypervisor[] drivers = [new(), new() { Kind = "second" }];
        await using var host = new VmHost(DriverSet.Of(drivers), Real.Time);
        host.OpenGate(TimeSpan.MaxValue);

        Assert.True((await host.StartAsync(Guest(1, null), Real.Token(1))).Runs);
        Assert.True((await host.StartAsync(Guest(2, new("second")), Real.Token(2))).Runs);

        Assert.Equal("vm-1", Assert.Single(await drivers[0].ListAsync()).Name);
        Assert.Equal("vm-2", Assert.Single(await drivers[1].ListAsync()).Name);
        Assert.Equal(["vm-1", "vm-2"], (await host.CloseGateAsync("test", Real.Patience)).Killed);
        Assert.Empty(await drivers[1].ListAsync());
    }

    [Fact]
    public async Task A_guest_is_never_built_by_another_driver()
    {
        var driver = new RecordingHypervisor();
        await using var host = new VmHost(driver, Real.Time);
        host.OpenGate(TimeSpan.MaxValue);

        Assert.Equal(StartVerdict.HostLacks, (await host.StartAsync(Guest(1, new("libvirt")), Real.Token(1))).Verdict);
        Assert.Empty(driver.Calls);
    }

    private static VmDefinition Guest(int number, DriverDefinition? driver) =>
        new(ResourceId.Vm(number), Guid.NewGuid(), []) { Driver = driver };
}
