using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.Decisions.Crm;

public sealed class RecheckTests
{
    [Theory]
    [InlineData(1, false)]
    [InlineData(30, true)]
    public void Only_after_a_slow_pass_do_queued_messages_come_first(int milliseconds, bool isSlow)
    {
        var (recheck, now) = (new Recheck(TimeSpan.FromSeconds(1)), TimeSpan.FromHours(1));
        var seen = new Observations { Now = now, LeadingSince = now };
        Assert.False(recheck.IsSlow);

        Assert.True(recheck.IsDue(ClusterState.Empty, ClusterState.Empty, seen, hasAuthority: true, now));
        recheck.EndPass(now + TimeSpan.FromMilliseconds(milliseconds));

        Assert.Equal(isSlow, recheck.IsSlow);
    }
}
