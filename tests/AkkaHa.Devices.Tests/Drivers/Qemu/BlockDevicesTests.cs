using System.Text.Json.Nodes;
using AkkaHa.Devices.Drivers.Qemu;

namespace AkkaHa.Devices.Tests.Drivers.Qemu;

public sealed class BlockDevicesTests
{
    [Theory]
    [InlineData("/vm/a,,b.raw", "/vm/a,b.raw", false)]
    [InlineData("/vm/a,,b.raw", "/vm/a", true)]
    [InlineData("file:/vm/a+1.raw", "/vm/a+1.raw", false)]
    [InlineData("/vm/a.raw.snap1", "/vm/a.raw", true)]
    [InlineData("/new/vm/a.raw", "/vm/a.raw", true)]
    [InlineData("/vm/a.raw", "over.qcow2", true)]
    [InlineData("/vm/a.raw", "nbd+unix://?socket=/run/nbd", true)]
    [InlineData("nbd://store/a", "nbd://store:10809/a", false)]
    [InlineData("nbd://store/a", "/vm/over.qcow2", true)]
    public void A_disk_counts_as_changed_only_if_that_is_certain(string startedWith, string written, bool isOther)
    {
        var devices = new JsonArray(new JsonObject { ["device"] = "disk0", ["inserted"] = new JsonObject { ["ro"] = false, ["file"] = written } });

        Assert.Equal(isOther ? written : null, BlockDevices.WrittenSinceStart(devices, ["-drive", $"file={startedWith},format=raw,id=disk0"]));
    }
}
