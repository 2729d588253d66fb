using System.Data;
using System.Data.Common;
using AkkaHa.Devices.Linux.Processes;
using Microsoft.Data.Sqlite;

namespace AkkaHa.Node.State;

/// <summary>A fully durable SQLite connection whose asynchronous methods do not block their caller.</summary>
/// <remarks>
/// Microsoft.Data.Sqlite runs them synchronously, so a hung disk would block the pool threads that send heartbeats. A
/// dedicated dispatcher is not enough: an actor system cannot restart while an actor is blocked.
/// </remarks>
/// <param name="connectionString">The database.</param>
/// <param name="access">
/// Held while the connection is open. A hung disk thus costs one thread however often the replica retries, and a
/// recovery sees the write that timed out before it.
/// </param>
/// <param name="onCommit">Runs after each commit, before its caller learns of it.</param>
internal sealed class JournalConnection(
    string connectionString, SemaphoreSlim access, Action<SqliteConnection>? onCommit)
    : SqliteConnection(connectionString)
{
    private bool _hasAccess;

    public override void Open()
    {
        base.Open();
        // FULL can lose a commit in a power cut if the file system does not support a write-ahead log.
        using var command = new SqliteCommand("PRAGMA synchronous = EXTRA", this);
        command.ExecuteNonQuery();
    }

    public override async Task OpenAsync(CancellationToken cancellationToken)
    {
        await access.WaitAsync(cancellationToken).ConfigureAwait(false);
        _hasAccess = true;
        try
        {
            await OnDiskThread(Open).ConfigureAwait(false);
        }
        catch
        {
            Close();
            throw;
        }
    }

    public override void Close()
    {
        try
        {
            base.Close();
        }
        finally
        {
            if (Interlocked.Exchange(ref _hasAccess, false))
                access.Release();
        }
    }

    protected override DbCommand CreateDbCommand() => new AsyncCommand { Connection = this, Transaction = Transaction };

    protected override async ValueTask<DbTransaction> BeginDbTransactionAsync(
        IsolationLevel isolationLevel, CancellationToken cancellationToken) =>
        new AsyncTransaction(
            await OnDiskThread(() => BeginTransaction(isolationLevel)).ConfigureAwait(false),
            () => onCommit?.Invoke(this));

    private static Task<bool> OnDiskThread(Action call) => OnDiskThread(() =>
    {
        call();
        return true;
    });

    private static async Task<T> OnDiskThread<T>(Func<T> call) =>
        // Continuations run inline, so one thread usually serves a whole transaction.
        BlockingThreads.IsCurrent ? call() : await BlockingThreads.RunAsync(call).ConfigureAwait(false);

    private sealed class AsyncCommand : SqliteCommand
    {
        protected override DbTransaction? DbTransaction
        {
            get => base.DbTransaction;
            set => base.DbTransaction = value is AsyncTransaction wrapper ? wrapper.Inner : value;
        }

        public override Task<int> ExecuteNonQueryAsync(CancellationToken cancellationToken) =>
            OnDiskThread(ExecuteNonQuery);

        public override Task<object?> ExecuteScalarAsync(CancellationToken cancellationToken) =>
            OnDiskThread(ExecuteScalar);

        protected override Task<DbDataReader> ExecuteDbDataReaderAsync(
            CommandBehavior behavior, CancellationToken cancellationToken) =>
            OnDiskThread(() => ExecuteDbDataReader(behavior));
    }

    private sealed class AsyncTransaction(SqliteTransaction inner, Action onCommit) : DbTransaction
    {
        public SqliteTransaction Inner => inner;

        public override IsolationLevel IsolationLevel => inner.IsolationLevel;

        protected override DbConnection? DbConnection => inner.Connection;

        public override void Commit()
        {
            inner.Commit();
            onCommit();
        }

        public override void Rollback() => inner.Rollback();

        public override Task CommitAsync(CancellationToken cancellationToken = default) => OnDiskThread(Commit);

        public override Task RollbackAsync(CancellationToken cancellationToken = default) => OnDiskThread(Rollback);

        protected override void Dispose(bool disposing)
        {
            if (disposing)
                inner.Dispose();
            base.Dispose(disposing);
        }
    }
}
