using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
using AkkaHa.Cluster.Downing.SharedLeases;
using AkkaHa.Devices.Storage.SharedLeases;
using AkkaHa.TestSupport;

namespace AkkaHa.Cluster.Tests.Downing.SharedLeases;

/// <summary>Leases as an application obtains them: from its configuration, in real time.</summary>
[Collection(PostgreSqlCollection.Name)]
[Trait("Tier", "System")]
[Requires("/usr/lib/postgresql")]
public sealed class ConfiguredLeaseTests(PostgreSqlCluster server) : IAsyncLifetime
{
    private static readonly TimeSpan _patience = TimeSpan.FromSeconds(60);

    private readonly string _directory = Directory.CreateTempSubdirectory("akkaha-lease-").FullName;
    private readonly List<ActorSystem> _systems = [];

    public static TheoryData<string> Kinds => ["sqlite", "postgresql", "shared-disk"];

    public Task InitializeAsync()
    {
        File.Create(Path.Combine(_directory, DiskLeaseStore.Marker)).Dispose();
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        foreach (var system in _systems)
            await system.Terminate();
        await DeleteDirectory();
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task One_of_two_nodes_acquires_the_lease_and_the_other_after_its_release(string kind)
    {
        var configuration = Configuration(kind);
        var (a, b) = (LeaseOf("a", configuration), LeaseOf("b", configuration));

        Assert.True(await a.Acquire());
        Assert.False(await b.Acquire());
        Assert.True(a.CheckLease());
        Assert.True(await a.Release());
        Assert.True(await b.Acquire());
        Assert.Equal((false, true), (a.CheckLease(), b.CheckLease()));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task The_lease_of_a_crashed_node_is_taken_over_after_it_expires(string kind)
    {
        var configuration = Configuration(kind, "heartbeat-timeout = 1s, heartbeat-interval = 300ms");
        var (a, b) = (LeaseOf("a", configuration), LeaseOf("b", configuration));
        Assert.True(await a.Acquire());

        await _systems[0].Terminate();

        await Until(b.Acquire);
    }

    [Fact]
    public async Task A_holder_is_notified_when_its_database_crashes_and_reacquires_the_lease_afterwards()
    {
        var lost = new TaskCompletionSource<Exception?>();
        var a = LeaseOf("a", Configuration("postgresql", "heartbeat-timeout = 2s, heartbeat-interval = 200ms"));
        Assert.True(await a.Acquire(lost.SetResult));

        server.Crash();
        try
        {
            Assert.IsType<LeaseTimeoutException>(await lost.Task.WaitAsync(_patience));
            Assert.False(a.CheckLease());
            var refused = await Assert.ThrowsAnyAsync<LeaseException>(a.Acquire);
            Assert.Contains("The lease 'crm' could not be acquired by a", refused.Message);
        }
        finally
        {
            server.Start();
        }

        await Until(a.Acquire);
    }

    [Fact]
    public async Task A_holder_whose_shared_directory_disappears_is_given_the_reason()
    {
        var lost = new TaskCompletionSource<Exception?>();
        var a = LeaseOf("a", Configuration("shared-disk", "heartbeat-timeout = 2s, heartbeat-interval = 200ms"));
        Assert.True(await a.Acquire(lost.SetResult));

        File.Delete(Path.Combine(_directory, DiskLeaseStore.Marker));

        var reason = Assert.IsType<LeaseTimeoutException>(await lost.Task.WaitAsync(_patience));
        Assert.Contains("Mount the shared file system", reason.Message, StringComparison.Ordinal);
        Assert.False(a.CheckLease());
        await Assert.ThrowsAnyAsync<LeaseException>(a.Acquire);
    }

    [Theory]
    [InlineData("provider = oracle, connection-string = x", "sql", "'oracle'; expected sqlite or postgresql")]
    [InlineData("provider = sqlite", "sql", "has no connection-string")]
    [InlineData("provider = sqlite, connection-string = x, table-name = \"a; drop\"", "sql", "'a; drop'; expected letters, digits and underscores")]
    [InlineData("directory = here", "shared-disk", "needs an absolute path as its directory, but has 'here'")]
    public void A_wrong_setting_is_named(string settings, string kind, string complaint)
    {
        var failure = Assert.ThrowsAny<Exception>(() => LeaseOf("a", (kind, settings)));

        Assert.Contains(complaint, failure.ToString());
    }

    private static async Task Until(Func<Task<bool>> isDone)
    {
        using var patience = new CancellationTokenSource(_patience);
        while (true)
        {
            try
            {
                if (await isDone())
                    return;
            }
            catch (LeaseException) when (!patience.IsCancellationRequested)
            {
                // Retried below.
            }

            await Task.Delay(50, patience.Token);
        }
    }

    // A lease that is being released may still write. It finishes by itself.
    private async Task DeleteDirectory()
    {
        using var patience = new CancellationTokenSource(_patience);
        while (true)
        {
            try
            {
                Directory.Delete(_directory, recursive: true);
                return;
            }
            catch (IOException) when (!patience.IsCancellationRequested)
            {
                await Task.Delay(20);
            }
        }
    }

    private (string Block, string Settings) Configuration(string kind, string times = "") => kind switch
    {
        "sqlite" => ("sql", $"provider = sqlite, connection-string = \"Data Source={_directory}/leases.db\"\n{times}"),
        "postgresql" => ("sql", $"connection-string = \"{server.CreateDatabase()};Pooling=False\"\n{times}"),
        _ => ("shared-disk", $"directory = \"{_directory}\"\n{times}"),
    };

    private Lease LeaseOf(string owner, (string Block, string Settings) configuration)
    {
        var system = ActorSystem.Create(owner, ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF }
            lease {
              lease-class = "{{(configuration.Block == "sql" ? typeof(SqlLease) : typeof(SharedDiskLease)).FullName}}, AkkaHa.Cluster"
              lease-operation-timeout = 10s
              {{configuration.Settings}}
            }
            """));
        _systems.Add(system);
        return LeaseProvider.Get(system).GetLease("crm", "lease", owner);
    }
}
