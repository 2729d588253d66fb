using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage.SharedLeases;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.SharedLeases;

public sealed class DiskLeaseStoreTests : IDisposable
{
    private static readonly TimeSpan _duration = TimeSpan.FromSeconds(10);

    private readonly string _directory = Directory.CreateTempSubdirectory("akkaha-lease-").FullName;
    private readonly ManualTime _time = new();

    public DiskLeaseStoreTests() => File.Create(Marker).Dispose();

    private string Marker => Path.Combine(_directory, DiskLeaseStore.Marker);

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void What_one_contender_writes_another_reads()
    {
        var (a, b) = (Store(), Store());

        Assert.True(a.TryAcquire("a", 1, _duration));
        Assert.False(b.TryAcquire("b", 2, _duration));
        a.Release("a", 1);
        Assert.True(b.TryAcquire("b", 2, _duration));
        Assert.False(a.TryRenew("a", 1, _duration));
    }

    [Fact]
    public void A_lease_that_nobody_renews_is_taken_over_after_it_was_seen_unchanged_for_longer_than_it_lasts()
    {
        var (a, b) = (Store(), Store());
        a.TryAcquire("a", 1, _duration);
        b.Observe();

        _time.Advance(TimeSpan.FromSeconds(10.9));
        Assert.False(b.TryAcquire("b", 2, _duration));
        _time.Advance(TimeSpan.FromSeconds(0.2));
        Assert.True(b.TryAcquire("b", 2, _duration));
    }

    [Fact]
    public void A_renewal_begins_the_wait_anew()
    {
        var (a, b) = (Store(), Store());
        a.TryAcquire("a", 1, _duration);
        b.Observe();
        _time.Advance(TimeSpan.FromSeconds(9));
        Assert.True(a.TryRenew("a", 1, _duration));

        _time.Advance(TimeSpan.FromSeconds(9));
        Assert.False(b.TryAcquire("b", 2, _duration));
    }

    [Fact]
    public void Whoever_sees_a_lease_for_the_first_time_cannot_know_how_old_it_is()
    {
        Store().TryAcquire("a", 1, _duration);
        _time.Advance(TimeSpan.FromDays(1));

        Assert.False(Store().TryAcquire("b", 2, _duration));
    }

    [Fact]
    public void The_same_owner_gets_it_back_at_once_and_its_earlier_acquisition_counts_no_more()
    {
        Store().TryAcquire("a", 1, _duration);

        Assert.True(Store().TryAcquire("a", 2, _duration));
        Assert.False(Store().TryRenew("a", 1, _duration));
        Assert.True(Store().TryRenew("a", 2, _duration));
    }

    [Fact]
    public void A_damaged_file_gives_the_lease_to_nobody()
    {
        Store().TryAcquire("a", 1, _duration);
        var file = Assert.Single(Directory.GetFiles(_directory, "*.lease"));
        File.WriteAllText(file, File.ReadAllText(file)[..20]);

        var failure = Assert.Throws<IOException>(() => Store().TryAcquire("b", 2, _duration));

        Assert.Contains(file, failure.Message);
    }

    [Fact]
    public void A_directory_without_the_marker_of_the_shared_disk_gives_no_lease_and_renews_none()
    {
        Store().TryAcquire("a", 1, _duration);
        File.Delete(Marker);

        var failure = Assert.Throws<IOException>(() => Store().TryAcquire("a", 2, _duration));

        Assert.Contains($"The directory {_directory} has no file 'akkaha-leases'", failure.Message);
        Assert.Throws<IOException>(() => Store().TryRenew("a", 1, _duration));
    }

    [Fact]
    public async Task Of_many_contenders_at_once_exactly_one_gets_it()
    {
        for (var round = 0; round < 20; round++)
        {
            var start = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var contenders = Enumerable.Range(0, 6).Select(i => Task.Run(async () =>
            {
                await start.Task;
                return Store($"lease {round}").TryAcquire($"owner {i}", i, _duration);
            })).ToArray();
            start.SetResult();

            Assert.Single(await Task.WhenAll(contenders), isAcquired => isAcquired);
        }
    }

    [Fact]
    public void While_another_contender_holds_the_lock_nothing_is_changed()
    {
        var lockFile = Path.Combine(_directory, "crm.lease.lock");
        using (var other = File.OpenHandle(lockFile, FileMode.Create, FileAccess.ReadWrite, FileShare.ReadWrite))
        {
            Assert.True(FileLock.TryTake(other));
            var store = new DiskLeaseStore(_directory, "crm", Real.Time, TimeSpan.FromMilliseconds(50));

            var refused = Assert.Throws<TimeoutException>(() => store.TryAcquire("a", 1, _duration));

            Assert.Contains(lockFile, refused.Message, StringComparison.Ordinal);
        }

        Assert.True(Store().TryAcquire("a", 1, _duration));
    }

    private DiskLeaseStore Store(string name = "crm") => new(_directory, name, _time, TimeSpan.FromSeconds(30));
}
