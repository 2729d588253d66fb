using AkkaHa.Core.Log.Leading;

namespace AkkaHa.Core.Tests.Log;

public sealed class RoundsTests
{
    private static readonly Rounds _three = new Rounds().Start(At(1), maxOpen: 2).Start(At(2), 2).Start(At(3), 2);

    [Fact]
    public void An_answered_round_counts_from_when_it_was_sent() => Assert.Equal(At(2), _three.Answered(2).MajorityAt);

    [Fact]
    public void A_late_answer_to_an_older_round_changes_nothing() =>
        Assert.Equal(At(3), _three.Answered(3).Answered(2).MajorityAt);

    [Fact]
    public void A_round_that_is_no_longer_open_does_not_count() => Assert.Null(_three.Answered(1).MajorityAt);

    private static TimeSpan At(int seconds) => TimeSpan.FromSeconds(seconds);
}
