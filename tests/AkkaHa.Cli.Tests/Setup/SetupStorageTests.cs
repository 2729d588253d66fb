using AkkaHa.Cli.Setup;

namespace AkkaHa.Cli.Tests.Setup;

public sealed class SetupStorageTests
{
    [Fact]
    public void Storages_that_were_found_get_unique_names_and_their_settings()
    {
        var offers = SetupStorages.Offers(["/mnt/vms", "/a:b c"], [new("vms") { User = "vm", Keyring = "/k" }]);

        Assert.Equal(["a-b-c", "vms", "vms2"], offers.Keys);
        Assert.Null(SetupStorages.CephSettings(offers["vms"]));
        Assert.Equal(
            "type = rbd, pool = \"vms\", user = \"vm\", keyring = \"/k\"", SetupStorages.CephSettings(offers["vms2"]));
    }

    [Theory]
    [InlineData("ceph=rbd:")]
    [InlineData("ceph=rbd:vms:key=secret")]
    [InlineData("ceph=rbd:vms:id=a:id=b")]
    [InlineData("ceph=rbd:vms:keyring=relative")]
    public void A_malformed_pool_is_refused(string typed) =>
        Assert.Throws<FormatException>(() => SetupAnswers.StorageLocations([typed], "--storage"));
}
