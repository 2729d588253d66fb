using AkkaHa.Devices.Fencing.Hold;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Fencing.Hold;

public sealed class NfsLockRecoveryTests
{
    [Theory]
    [InlineData("N")]
    [InlineData("Y")]
    public void Lost_locks_are_recovered_for_a_time_after_the_last_hold_and_then_the_option_is_restored(string before)
    {
        using var folder = new TempFolder();
        var (option, time) = (folder.Write("recover_lost_locks", $"{before}\n"), new ManualTime());
        using var recovery = new NfsLockRecovery(time, option);

        for (var hold = 0; hold < 2; hold++)
        {
            recovery.Allow();
            time.Advance(NfsLockRecovery.Duration * 0.75);
            Assert.Equal("Y", File.ReadAllText(option).Trim());
        }

        time.Advance(NfsLockRecovery.Duration);
        Assert.Equal(before, File.ReadAllText(option).Trim());
    }
}
