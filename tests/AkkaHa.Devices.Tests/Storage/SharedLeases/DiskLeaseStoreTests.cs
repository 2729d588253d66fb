using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage.SharedLeases;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Storage.SharedLeases;

public sealed class DiskLeaseStoreTests : IDisposable
{
    private static readonly TimeSpan _duration = TimeSpan.FromSeconds(10);

    private readonly string _directory = Directory.CreateTempSubdirectory("akkaha-lease-").FullName;
    private readonly ManualTime _time = new();

    public DiskLeaseStoreTests() => File.Create(Marker).Dispose();

    private string Marker => Path.Combine(_directory, DiskLeaseStore.Marker);

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void One_contender_reads_what_another_writes()
    {
        var (a, b) = (Store(), Store());

        Assert.True(a.TryAcquire("a", 1, _duration));
        Assert.False(b.TryAcquire("b", 2, _duration));
        a.Release("a", 1);
        Assert.True(b.TryAcquire("b", 2, _duration));
        Assert.False(a.TryRenew("a", 1, _duration));
    }

    [Fact]
    public void An_unrenewed_lease_is_taken_over_after_it_is_seen_unchanged_for_its_full_duration()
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
    public void A_renewal_restarts_the_wait()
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
    public void A_lease_seen_for_the_first_time_has_an_unknown_age()
    {
        Store().TryAcquire("a", 1, _duration);
        _time.Advance(TimeSpan.FromDays(1));

        Assert.False(Store().TryAcquire("b", 2, _duration));
    }

    [Fact]
    public void The_same_owner_reacquires_at_once_and_its_earlier_acquisition_is_void()
    {
        Store().TryAcquire("a", 1, _duration);

        Assert.True(Store().TryAcquire("a", 2, _duration));
        Assert.False(Store().TryRenew("a", 1, _duration));
        Assert.True(Store().TryRenew("a", 2, _duration));
    }

    [Fact]
    public void A_damaged_file_grants_no_lease()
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
    public async Task Exactly_one_of_many_concurrent_contenders_acquires_the_lease()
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
