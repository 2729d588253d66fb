using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Decisions.Storages;

public sealed class StorageSpaceTests
{
    [Fact]
    public void A_storage_warns_before_it_is_full_and_does_not_flap_at_the_limit()
    {
        const long Percent = 1 << 30;
        var health = new StorageHealth(new("pve1"), "nfs", IsShared: true);

        string After(int used)
        {
            (health, _) = health.After(new(true, default, null, 100 * Percent, used * Percent), new(), default);
            return health.Status.Space.Word();
        }

        Assert.Equal(["enough", "low", "full", "low", "enough"], ((int[])[89, 90, 100, 89, 87]).Select(After).ToList());
    }
}
