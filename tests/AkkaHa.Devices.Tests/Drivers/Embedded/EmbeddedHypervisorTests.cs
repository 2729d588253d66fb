using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Embedded;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Tests.Host.Hypervisors;

namespace AkkaHa.Devices.Tests.Drivers.Embedded;

public sealed class EmbeddedHypervisorTests : HypervisorContract
{
    private protected override IHypervisor Make(string runDirectory, string node) =>
        new EmbeddedHypervisor(new EmbeddedSettings(new NodeName(node), runDirectory, Program.Command("embedded-guest")), Real.Time);
}
