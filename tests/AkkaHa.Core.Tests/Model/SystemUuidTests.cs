using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Model;

public class SystemUuidTests
{
    private const string Kernel = "4c4c4544-0042-3510-8053-b4c04f465132";

    [Theory]
    [InlineData("4C4C4544-0042-3510-8053-B4C04F465132")]
    [InlineData("44454c4c-4200-1035-8053-b4c04f465132")]
    [InlineData("3251464f-c0b4-5380-1035-420044454c4c")]
    [InlineData("3251464fc0b45380351000424c4c4544")]
    [InlineData("  4c4c4544004235108053b4c04f465132\n")]
    public void A_machine_is_recognized_in_every_byte_order_of_kernel_and_BMC(string told) =>
        Assert.True(SystemUuid.Parse(Kernel)!.IsSameMachine(SystemUuid.Parse(told)!) && SystemUuid.Parse(told)!.IsSameMachine(SystemUuid.Parse(Kernel)!));

    [Fact]
    public void A_consecutive_uuid_is_another_machine() =>
        Assert.False(SystemUuid.Parse(Kernel)!.IsSameMachine(SystemUuid.Parse("4c4c4544-0042-3510-8053-b4c04f465133")!));

    [Theory]
    [InlineData("")]
    [InlineData("Not Settable")]
    [InlineData("00000000-0000-0000-0000-000000000000")]
    [InlineData("FFFFFFFF-FFFF-FFFF-FFFF-FFFFFFFFFFFF")]
    [InlineData("03000200-0400-0500-0006-000700080009")]
    public void A_placeholder_uuid_identifies_no_machine(string text) => Assert.Null(SystemUuid.Parse(text));
}
