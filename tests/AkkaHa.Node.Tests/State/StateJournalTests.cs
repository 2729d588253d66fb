using Akka.Actor;
using Akka.Persistence;
using AkkaHa.Core.Log;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Node.State;
using Microsoft.Data.Sqlite;

namespace AkkaHa.Node.Tests.State;

/// <summary>Akka.NET's requirements for a journal and a snapshot store, on a real file.</summary>
[Collection("SQLite connections")]
public sealed class StateJournalTests : IDisposable
{
    private static readonly TimeSpan _patience = TimeSpan.FromSeconds(60);

    private readonly string _folder = Directory.CreateTempSubdirectory("journal").FullName;

    private string File => Path.Combine(_folder, "a ; b = 'c'.db");

    public void Dispose()
    {
        using (var connection = Connect())
            SqliteConnection.ClearPool(connection);
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task The_next_process_reads_stored_events_in_order()
    {
        await WithKeeper(keeper => keeper.Ask(new Keep(1, 2, 3), _patience));

        Assert.Equal("1, 2, 3", await WithKeeper(Read));
    }

    [Fact]
    public async Task After_all_events_were_deleted_the_next_one_still_gets_the_next_number()
    {
        await WithKeeper(async keeper =>
        {
            await keeper.Ask(new Keep(1, 2), _patience);
            return await keeper.Ask<DeleteMessagesSuccess>(new Forget(2), _patience);
        });
        Assert.Equal("", await WithKeeper(Read));

        var last = await WithKeeper(keeper => keeper.Ask(new Keep(3), _patience));

        Assert.Equal(3L, last);
        Assert.Equal("3", await WithKeeper(Read));
    }

    [Fact]
    public async Task A_snapshot_replaces_earlier_events()
    {
        await WithKeeper(async keeper =>
        {
            await keeper.Ask(new Keep(1, 2), _patience);
            await keeper.Ask<SaveSnapshotSuccess>(new Condense(7), _patience);
            return await keeper.Ask(new Keep(3), _patience);
        });

        Assert.Equal("7, 3", await WithKeeper(Read));
    }

    [Fact]
    public async Task A_batch_of_events_is_stored_atomically()
    {
        await WithKeeper(keeper => keeper.Ask(new Keep(1), _patience));
        Execute("CREATE TRIGGER full BEFORE INSERT ON journal WHEN NEW.sequence_number = 3 BEGIN SELECT RAISE(ABORT, 'no space left'); END");

        var hasEnded = await WithKeeper(keeper =>
        {
            keeper.Tell(new Keep(2, 3));
            return keeper.WatchAsync().WaitAsync(_patience);
        });

        Assert.True(hasEnded, "the actor must not go on with what was not kept");
        Assert.Equal("1", await WithKeeper(Read));
    }

    [Fact]
    public async Task Every_write_runs_with_full_durability()
    {
        await WithKeeper(Read);
        Execute("""
            CREATE TRIGGER durable BEFORE INSERT ON journal WHEN (SELECT synchronous FROM pragma_synchronous) <> 3
            BEGIN SELECT RAISE(ABORT, 'not durable'); END;
            PRAGMA synchronous = OFF;
            """);

        Assert.Equal(1L, await WithKeeper(keeper => keeper.Ask(new Keep(1), _patience)));
    }

    [Theory]
    [InlineData("event")]
    [InlineData("batch")]
    [InlineData("snapshot")]
    [InlineData("deletion")]
    public async Task A_hung_commit_is_not_acknowledged_and_blocks_neither_the_pool_nor_a_restart(string write)
    {
        using var system = StateJournal.StartLocalSystem(File);
        var keeper = system.ActorOf(Props.Create(() => new Keeper()));
        await keeper.Ask(new Keep(1), _patience);
        var hangsOnPool = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        var disk = new ManualResetEventSlim();
        // The pool has one connection, so the journal gets this one with its hook.
        using (var connection = Connect())
        {
            connection.Open();
            SQLitePCL.raw.sqlite3_commit_hook(connection.Handle, _ =>
            {
                hangsOnPool.TrySetResult(Thread.CurrentThread.IsThreadPoolThread);
                disk.Wait();
                return 1;
            }, null);
        }

        try
        {
            var reply = keeper.Ask(write switch
            {
                "event" => new Keep(2),
                "batch" => new Keep(2, 3),
                "snapshot" => new Condense(7),
                _ => (object)new Forget(1),
            });

            Assert.False(await hangsOnPool.Task.WaitAsync(_patience));
            _ = system.Terminate();
            await system.WhenTerminated.WaitAsync(_patience);
            Assert.False(reply.IsCompletedSuccessfully);
        }
        finally
        {
            disk.Set();
            // Waits for the rollback.
            Execute("BEGIN IMMEDIATE; ROLLBACK");
        }
    }

    [Fact]
    public async Task The_journal_works_again_after_a_failed_write()
    {
        using var system = StateJournal.StartLocalSystem(File);
        var first = system.ActorOf(Props.Create(() => new Keeper()));
        await first.Ask(new Keep(1), _patience);
        Execute("CREATE TRIGGER full BEFORE INSERT ON journal BEGIN SELECT RAISE(ROLLBACK, 'no space left'); END");
        first.Tell(new Keep(2));
        await first.WatchAsync().WaitAsync(_patience);
        Execute("DROP TRIGGER full");

        Assert.Equal(2L, await system.ActorOf(Props.Create(() => new Keeper())).Ask(new Keep(3), _patience));
    }

    [Fact]
    public async Task A_late_write_of_a_previous_replica_cannot_reuse_a_sequence_number()
    {
        using var system = StateJournal.StartLocalSystem(File);
        var previous = system.ActorOf(Props.Create(() => new Keeper()));
        await Read(previous);
        await WithKeeper(keeper => keeper.Ask(new Keep(1), _patience));

        previous.Tell(new Keep(2));
        await previous.WatchAsync().WaitAsync(_patience);

        Assert.Equal("1", await WithKeeper(Read));
    }

    [Fact]
    public async Task The_warm_up_completes_every_operation() =>
        Assert.True(await JournalWarmUp.Start().WaitAsync(_patience));

    [Fact]
    [Trait("Tier", "System")]
    [Requires("root", "/dev/loop-control", "mkfs.ext4", "python3")]
    public async Task Power_cuts_during_commits_lose_no_acknowledged_event()
    {
        await using var disk = await PowerCutDisk.MountAsync(_folder);
        Assert.Null(StateFile.EnableWriteAheadLog(File));
        List<long> acknowledged = [];
        var next = 0L;
        for (var cuts = 0; cuts < 5; cuts++)
        {
            await WithKeeper(async keeper =>
            {
                await Commit(keeper);
                Assert.Contains(next, acknowledged);
                var (failed, cut) = (keeper.WatchAsync(), disk.CutPowerAsync());
                while (!failed.IsCompleted)
                    await await Task.WhenAny(Commit(keeper), failed);
                await cut;
                Assert.False(disk.HasPower());
                return true;
            });
            using (var connection = Connect())
                SqliteConnection.ClearPool(connection);
            await disk.RemountAsync();
        }

        Assert.Empty(acknowledged.Except((await WithKeeper(Read)).Split(", ").Select(long.Parse)));

        async Task Commit(IActorRef keeper)
        {
            var number = ++next;
            await keeper.Ask(new Keep(number), _patience);
            if (disk.HasPower())
                acknowledged.Add(number);
        }
    }

    private static Task<string> Read(IActorRef keeper) => keeper.Ask<string>(new Recall(), _patience);

    private async Task<T> WithKeeper<T>(Func<IActorRef, Task<T>> use)
    {
        using var system = StateJournal.StartLocalSystem(File);
        var result = await use(system.ActorOf(Props.Create(() => new Keeper())));
        await system.Terminate();
        return result;
    }

    private void Execute(string sql)
    {
        using var connection = Connect();
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
    }

    private SqliteConnection Connect() => new(new SqliteConnectionStringBuilder { DataSource = File }.ConnectionString);

    private sealed record Keep(params long[] Numbers);

    private sealed record Forget(long UpTo);

    private sealed record Condense(long Into);

    private sealed record Recall;

    /// <summary>Persists numbers, each as a start event.</summary>
    private sealed class Keeper : ReceivePersistentActor
    {
        private readonly List<long> _kept = [];
        private IActorRef _asker = ActorRefs.Nobody;

        public Keeper()
        {
            Recover<SnapshotOffer>(offer => _kept.AddRange(((ReplicaImage)offer.Snapshot).Events.Cast<ReplicaStarted>().Select(e => e.StartCounter)));
            Recover<ReplicaStarted>(e => _kept.Add(e.StartCounter));
            Command<Keep>(m =>
            {
                var (asker, left) = (Sender, m.Numbers.Length);
                PersistAll(m.Numbers.Select(n => new ReplicaStarted(n)), _ =>
                {
                    if (--left == 0)
                        asker.Tell(LastSequenceNr);
                });
            });
            Command<Forget>(m =>
            {
                _asker = Sender;
                DeleteMessages(m.UpTo);
            });
            Command<Condense>(m =>
            {
                _asker = Sender;
                SaveSnapshot(new ReplicaImage([new ReplicaStarted(m.Into)]));
            });
            Command<DeleteMessagesSuccess>(m => _asker.Tell(m));
            Command<SaveSnapshotSuccess>(m => _asker.Tell(m));
            Command<Recall>(_ => Sender.Tell(string.Join(", ", _kept)));
        }

        public override string PersistenceId => "keeper";
    }
}
