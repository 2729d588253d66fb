using AkkaHa.Devices.Fencing.SelfFence;

namespace AkkaHa.Devices.Tests.Fencing.SelfFence;

[Trait("Tier", "Quick")]
public sealed class LeaseOverrunTests
{
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(100);
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(32);

    private readonly Feeder _feeder = new();
    private readonly LeaseOverrun _overrun;
    private TimeSpan _allowed = Long;

    public LeaseOverrunTests() => _overrun = new LeaseOverrun(() => _allowed);

    [Fact]
    public void A_new_daemon_assumes_that_the_feeder_has_any_deadline() => Assert.False(_overrun.IsAtMost(Long));

    [Fact]
    public async Task A_shorter_overrun_counts_only_once_the_feeder_has_accepted_it()
    {
        await _overrun.SendAsync(_feeder, Lease);
        Assert.Equal((Lease + Long, Lease + Long), (_feeder.Deadline, _overrun.Until));

        _allowed = TimeSpan.Zero;
        _feeder.Answers = false;
        Assert.False(await _overrun.SendAsync(_feeder, Lease));
        Assert.False(_overrun.IsAtMost(TimeSpan.Zero));

        _feeder.Answers = true;
        await _overrun.SendAsync(_feeder, Lease);
        Assert.True(_overrun.IsAtMost(TimeSpan.Zero));
        Assert.Equal(Lease, _feeder.Deadline);
    }

    [Fact]
    public async Task A_longer_overrun_counts_even_if_the_answer_is_lost()
    {
        _allowed = TimeSpan.Zero;
        await _overrun.SendAsync(_feeder, Lease);

        _allowed = Long;
        _feeder.Answers = false;
        await _overrun.SendAsync(_feeder, Lease);

        Assert.False(_overrun.IsAtMost(TimeSpan.Zero));
        Assert.Equal(TimeSpan.Zero, _overrun.Until);
    }

    private sealed class Feeder : IDeadlineFeeder
    {
        public bool Answers { get; set; } = true;

        public TimeSpan Deadline { get; private set; }

        public Task<bool> SendDeadlineAsync(long deadlineNanos, CancellationToken cancellationToken = default)
        {
            Deadline = TimeSpan.FromTicks(deadlineNanos / TimeSpan.NanosecondsPerTick);
            return Task.FromResult(Answers);
        }

        public Task<bool> AllowAsync(TimeSpan ahead, CancellationToken cancellationToken = default) =>
            throw new NotSupportedException();

        public Task<string?> DisarmAsync(CancellationToken cancellationToken = default) =>
            throw new NotSupportedException();
    }
}
