using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Leases;

public class LeaseSettingsTests
{
    [Fact]
    public void The_default_bound_is_21_seconds()
    {
        Assert.Null(LeaseSettings.Default.Refuse());
        Assert.Equal(13.93, LeaseSettings.Default.Bound(new LeaseTerms(TimeSpan.FromSeconds(7), TimeSpan.FromSeconds(3), true)).TotalSeconds, 3);
    }

    [Fact]
    public void A_start_outlasts_a_round_whose_answers_are_lost() => Assert.True(LeaseSettings.Default.StartPatience >= 2 * LeaseSettings.Default.RoundTimeout);

    [Fact]
    public void A_restart_lease_is_kept_until_a_cluster_can_grant_the_next_lease()
    {
        var (lease, minute) = (LeaseSettings.Default, TimeSpan.FromMinutes(1));

        Assert.True(lease.IsKept(minute, needsNone: false, isMember: false));
        Assert.False(lease.IsKept(minute, needsNone: false, isMember: true));
        Assert.False(lease.IsKept(minute, needsNone: true, isMember: false));
        Assert.False(lease.IsKept(lease.NodeTtl, needsNone: false, isMember: false));
    }

    [Fact]
    public void A_lease_that_two_lost_renewals_would_end_is_refused_with_the_reason() =>
        Assert.Contains("expected at least 3 · renew + round-timeout = 7 s", (LeaseSettings.Default with { NodeTtl = TimeSpan.FromSeconds(6) }).Refuse(), StringComparison.Ordinal);
}
