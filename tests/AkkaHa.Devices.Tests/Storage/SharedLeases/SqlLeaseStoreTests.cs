using AkkaHa.Devices.Storage.SharedLeases;
using AkkaHa.TestSupport;
using Npgsql;

namespace AkkaHa.Devices.Tests.Storage.SharedLeases;

/// <summary>The contract of every database.</summary>
[Requires("/usr/lib/postgresql")]
public abstract class SqlLeaseStoreTests
{
    private static readonly TimeSpan _long = TimeSpan.FromMinutes(10);

    [Fact]
    public void One_contender_reads_what_another_writes()
    {
        var (a, b) = (Store(), Store());

        Assert.True(a.TryAcquire("a", 1, _long));
        Assert.False(b.TryAcquire("b", 2, _long));
        Assert.True(a.TryRenew("a", 1, _long));
        b.Release("b", 2);
        Assert.False(b.TryAcquire("b", 2, _long));
        a.Release("a", 1);
        Assert.True(b.TryAcquire("b", 2, _long));
        Assert.False(a.TryRenew("a", 1, _long));
    }

    [Fact]
    public void An_expired_lease_goes_to_the_next_contender_and_cannot_be_renewed()
    {
        Store().TryAcquire("a", 1, _long);
        LetItsTimePass();

        Assert.False(Store().TryRenew("a", 1, _long));
        Assert.True(Store().TryAcquire("b", 2, _long));
    }

    [Fact]
    public void The_same_owner_reacquires_at_once_and_its_earlier_acquisition_is_void()
    {
        Store().TryAcquire("a", 1, _long);

        Assert.True(Store().TryAcquire("a", 2, _long));
        Assert.False(Store().TryRenew("a", 1, _long));
    }

    [Fact]
    public async Task Exactly_one_of_many_concurrent_contenders_acquires_the_lease()
    {
        var start = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var contenders = Enumerable.Range(0, 6).Select(i => Task.Run(async () =>
        {
            await start.Task;
            return Store().TryAcquire($"owner {i}", i, _long);
        })).ToArray();
        start.SetResult();

        Assert.Single(await Task.WhenAll(contenders), isAcquired => isAcquired);
    }

    internal abstract SqlLeaseStore Store();

    protected abstract void LetItsTimePass();
}

public sealed class SqliteLeaseStoreTests : SqlLeaseStoreTests, IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("akkaha-lease-").FullName;
    private readonly ManualTime _time = new();

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    internal override SqlLeaseStore Store() => new(
        SqlDialect.Sqlite, $"Data Source={Path.Combine(_directory, "leases.db")};Pooling=False", "akkaha_lease", "crm", _time, TimeSpan.FromSeconds(30));

    protected override void LetItsTimePass() => _time.Advance(TimeSpan.FromHours(1));
}

[Collection(PostgreSqlCollection.Name)]
public sealed class PostgreSqlLeaseStoreTests(PostgreSqlCluster server) : SqlLeaseStoreTests
{
    private readonly string _connectionString = server.CreateDatabase();

    [Fact]
    public void A_contender_whose_clock_is_ahead_gets_no_lease_too_early()
    {
        var ahead = new ManualTime();
        ahead.Advance(TimeSpan.FromDays(40_000));
        Store().TryAcquire("a", 1, TimeSpan.FromMinutes(10));

        Assert.False(StoreAt(ahead).TryAcquire("b", 2, TimeSpan.FromMinutes(10)));
    }

    internal override SqlLeaseStore Store() => StoreAt(new ManualTime());

    private SqlLeaseStore StoreAt(ManualTime time) =>
        new(SqlDialect.PostgreSql, $"{_connectionString};Pooling=False", "akkaha_lease", "crm", time, TimeSpan.FromSeconds(30));

    // The server's clock cannot be set, so the row is backdated instead.
    protected override void LetItsTimePass()
    {
        using var connection = new NpgsqlConnection($"{_connectionString};Pooling=False");
        connection.Open();
        using var command = new NpgsqlCommand("UPDATE akkaha_lease SET expires_at = expires_at - 3600000", connection);
        command.ExecuteNonQuery();
    }
}
