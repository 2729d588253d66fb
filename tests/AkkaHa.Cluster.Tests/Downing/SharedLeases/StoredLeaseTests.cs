using Akka.Coordination;
using AkkaHa.TestSupport;

namespace AkkaHa.Cluster.Tests.Downing.SharedLeases;

public class StoredLeaseTests
{
    private readonly ManualTime _time = new();
    private readonly MemoryStore _store;
    private readonly Contender _a;
    private readonly Contender _b;
    private readonly List<Exception?> _lost = [];

    public StoredLeaseTests()
    {
        _store = new MemoryStore(_time);
        _a = Contender.Of("a", _store, _time);
        _b = Contender.Of("b", _store, _time);
    }

    [Fact]
    public async Task One_of_two_contenders_acquires_the_lease_and_the_other_after_its_release()
    {
        Assert.True(await _a.Acquire());
        Assert.False(await _b.Acquire());
        Assert.True(_a.CheckLease());
        Assert.False(_b.CheckLease());

        Assert.True(await _a.Release());
        Assert.False(_a.CheckLease());
        Assert.True(await _b.Acquire());
    }

    [Fact]
    public async Task A_holder_keeps_the_lease_as_long_as_it_renews()
    {
        await _a.Acquire(_lost.Add);

        for (var minute = 0; minute < 10; minute++)
        {
            _time.Advance(TimeSpan.FromMinutes(1));
            Assert.True(_a.CheckLease());
            Assert.False(await _b.Acquire());
        }

        Assert.Empty(_lost);
    }

    [Fact]
    public async Task A_holder_that_cannot_renew_is_notified_before_another_can_acquire_the_lease()
    {
        await _a.Acquire(_lost.Add);
        _a.HangStore();

        _time.Advance(TimeSpan.FromSeconds(9.6));

        Assert.IsType<LeaseTimeoutException>(Assert.Single(_lost));
        Assert.False(_a.CheckLease());
        Assert.False(await _b.Acquire());
        _time.Advance(TimeSpan.FromSeconds(0.5));
        Assert.True(await _b.Acquire());
    }

    [Fact]
    public async Task A_brief_store_failure_does_not_revoke_the_lease()
    {
        await _a.Acquire(_lost.Add);
        _store.IsBroken = true;
        _time.Advance(TimeSpan.FromSeconds(4));
        _store.IsBroken = false;
        _time.Advance(TimeSpan.FromSeconds(20));

        Assert.Empty(_lost);
        Assert.True(_a.CheckLease());
    }

    [Fact]
    public async Task A_holder_whose_lease_was_taken_is_notified_once()
    {
        await _a.Acquire(_lost.Add);
        _store.Take("an operator");

        _time.Advance(TimeSpan.FromSeconds(30));

        Assert.Null(Assert.Single(_lost));
        Assert.False(_a.CheckLease());
    }

    [Fact]
    public async Task A_release_is_not_reported_as_a_loss()
    {
        await _a.Acquire(_lost.Add);
        await _a.Release();

        _time.Advance(TimeSpan.FromMinutes(1));

        Assert.Empty(_lost);
    }

    [Fact]
    public async Task An_operation_that_does_not_begin_in_time_fails_and_never_runs()
    {
        _a.HangStore();
        var acquired = _a.Acquire();

        _time.Advance(TimeSpan.FromSeconds(2));
        await Assert.ThrowsAsync<LeaseTimeoutException>(() => acquired);
        _a.LetStoreGoOn();

        Assert.Null(_store.Owner);
        Assert.False(_a.CheckLease());
    }

    [Fact]
    public async Task A_failure_names_the_lease_the_owner_and_the_cause()
    {
        _store.IsBroken = true;

        var failure = await Assert.ThrowsAsync<LeaseException>(() => _a.Acquire());

        Assert.Equal("The lease 'crm' could not be acquired by a: the disk is gone", failure.Message);
    }
}
