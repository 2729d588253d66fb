using Akka.Actor;
using Akka.Persistence;
using AkkaHa.Core.Log;
using Microsoft.Data.Sqlite;

namespace AkkaHa.Node.State;

/// <summary>Runs every journal operation of a replica once, on an in-memory database.</summary>
/// <remarks>
/// The journal's query engine is compiled on first use. A follower's first batch or snapshot may be part of a failover.
/// </remarks>
internal static class JournalWarmUp
{
    private const string Database = "file:akkaha-warm-up?mode=memory&cache=shared";

    private static readonly Lazy<Task<bool>> Once = new(RunAsync);

    /// <summary>Starts the warm-up in the background, once per process. A failure only costs time later.</summary>
    /// <returns>Whether all operations succeeded.</returns>
    public static Task<bool> Start() => Once.Value;

    private static async Task<bool> RunAsync()
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        // An in-memory database exists only while a connection to it is open.
        using var keepAlive = new SqliteConnection($"Data Source=\"{Database}\"");
        await keepAlive.OpenAsync().ConfigureAwait(false);
        using var system = StateJournal.StartLocalSystem(Database);
        var result = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        system.ActorOf(Props.Create(() => new Writer(result)));
        var succeeded = await result.Task.ConfigureAwait(false);
        await system.Terminate().ConfigureAwait(false);
        return succeeded;
    }

    private sealed class Writer : ReceivePersistentActor
    {
        private readonly TaskCompletionSource<bool> _result;

        public Writer(TaskCompletionSource<bool> result)
        {
            _result = result;
            var sample = new ReplicaStarted(1);
            Recover<RecoveryCompleted>(_ => Persist(sample, _ =>
            {
                PersistAll([sample, sample], _ => { });
                DeferAsync(new ReplicaImage([sample]), SaveSnapshot);
            }));
            Command<SaveSnapshotSuccess>(_ => DeleteMessages(LastSequenceNr));
            Command<DeleteMessagesSuccess>(_ => DeleteSnapshots(new SnapshotSelectionCriteria(LastSequenceNr)));
            CommandAny(reply => result.TrySetResult(reply is DeleteSnapshotsSuccess));
        }

        public override string PersistenceId => "warm-up";

        protected override void PostStop()
        {
            _result.TrySetResult(false);
            base.PostStop();
        }
    }
}
