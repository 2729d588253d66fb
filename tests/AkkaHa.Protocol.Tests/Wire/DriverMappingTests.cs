using AkkaHa.Core.Model;
using AkkaHa.Protocol.Wire.Guests;

namespace AkkaHa.Protocol.Tests.Wire;

public sealed class DriverMappingTests
{
    [Fact]
    public void A_definition_survives_a_node_that_knows_only_extra_arguments()
    {
        var argument = Assert.Single(DriverSamples.Guest.ToWire().Hardware.ExtraArguments);
        var older = DriverSamples.Guest with { Driver = null, Hardware = new() { ExtraArguments = [argument] } };

        Assert.Empty(DiskUse.Of(older));
        Assert.Equal(DriverSamples.Guest.Driver, older.ToWire().FromWire().Driver);
    }

    [Fact]
    public void A_malformed_argument_stays_an_argument()
    {
        var hardware = new GuestHardware { ExtraArguments = ["-needs-a-newer-akkaha-driver=?"] };

        var read = (DriverSamples.Guest with { Driver = null, Hardware = hardware }).ToWire().FromWire();

        Assert.Equal((null, hardware), (read.Driver, read.Hardware));
    }

    [Fact]
    public void Printing_a_definition_does_not_reveal_its_content() =>
        Assert.DoesNotContain("secret", DriverSamples.Guest.ToString(), StringComparison.Ordinal);
}
