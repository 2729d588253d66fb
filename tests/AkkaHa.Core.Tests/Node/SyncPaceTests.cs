using AkkaHa.Core.Node;

namespace AkkaHa.Core.Tests.Node;

public sealed class SyncPaceTests
{
    [Theory]
    [InlineData(99.0, 99.9, 99.9, true, true)]
    [InlineData(50.0, 99.9, 99.9, false, false)]
    [InlineData(50.0, 99.0, 95.0, true, false)]
    [InlineData(50.0, 99.9, 90.0, true, true)]
    public void A_poll_does_everything_after_a_change_and_little_at_rest(
        double changedAt, double askedAt, double visitedAt, bool asksCrm, bool visitsGuests)
    {
        var now = TimeSpan.FromSeconds(100);
        var pace = new SyncPace(
            TimeSpan.FromSeconds(changedAt), TimeSpan.FromSeconds(askedAt), TimeSpan.FromSeconds(visitedAt));

        Assert.Equal((asksCrm, visitsGuests), (pace.AsksCrm(now), pace.VisitsGuests(now)));
    }
}
