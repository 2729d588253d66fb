using AkkaHa.Core.Model;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Model;

public sealed class FoundGuestTests
{
    private static readonly ResourceDefinition Managed = Cluster.Definition(100) with { Name = "web01" };

    [Theory]
    [InlineData("libvirt", "web01", 101, true)]
    [InlineData("libvirt", "web01-copy", 101, false)]
    [InlineData(DriverDefinition.Proxmox, "web01", 100, true)]
    [InlineData(DriverDefinition.Proxmox, "web01", 101, false)]
    public void A_guest_that_was_just_added_is_told_from_a_copy_with_its_UUID(
        string driver, string name, int number, bool isSame)
    {
        var found = Managed with { Id = ResourceId.Vm(number), Name = name, Driver = new(driver) };

        Assert.Equal(isSame, new FoundGuest(name, found).IsSameAs(Managed));
    }

    [Fact]
    public void Another_guest_with_the_same_name_is_not_the_managed_one() =>
        Assert.False(new FoundGuest("web01", Cluster.Definition(101) with { Name = "web01" }).IsSameAs(Managed));
}
