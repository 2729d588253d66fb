using AkkaHa.Core.Node;

namespace AkkaHa.Core.Tests.Node;

public class SentryTests
{
    [Theory]
    [InlineData(SbdCommand.Reset)]
    [InlineData(SbdCommand.Off)]
    [InlineData(SbdCommand.CrashDump)]
    internal void A_fatal_order_is_obeyed_and_never_cleared_while_guests_of_this_boot_are_alive(SbdCommand command)
    {
        Assert.Equal(SentryAct.Obey, Sentry.Judge(command, isFirstLook: true, guestsLive: true));
        Assert.Equal(SentryAct.Obey, Sentry.Judge(command, isFirstLook: false, guestsLive: true));
        Assert.Equal(SentryAct.Obey, Sentry.Judge(command, isFirstLook: false, guestsLive: false));
        Assert.Equal(SentryAct.Forget, Sentry.Judge(command, isFirstLook: true, guestsLive: false));
    }

    [Theory]
    [InlineData(SbdCommand.Test)]
    [InlineData(SbdCommand.Exit)]
    [InlineData((SbdCommand)77)]
    internal void A_non_fatal_order_stops_nothing_and_is_cleared(SbdCommand command)
    {
        Assert.Equal(SentryAct.Mention, Sentry.Judge(command, isFirstLook: false, guestsLive: true));
        Assert.Equal(SentryAct.Forget, Sentry.Judge(command, isFirstLook: true, guestsLive: true));
        Assert.Equal(SentryAct.None, Sentry.Judge(SbdCommand.Clear, isFirstLook: false, guestsLive: true));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 2)]
    [InlineData(3, 2)]
    [InlineData(4, 3)]
    public void A_message_needs_a_strict_majority_of_the_disks(int disks, int majority) => Assert.Equal(majority, Sentry.Majority(disks));

    [Fact]
    public void Readable_disks_are_reported_only_after_a_failure()
    {
        Assert.False(Sentry.IsNews(wasSound: true, isSound: true));
        Assert.True(Sentry.IsNews(wasSound: false, isSound: true));
        Assert.True(Sentry.IsNews(wasSound: false, isSound: false));
    }
}
