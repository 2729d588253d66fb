using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Sql.Config;
using AkkaHa.Protocol;
using LinqToDB;
using Microsoft.Data.Sqlite;

namespace AkkaHa.Node.State;

/// <summary>Configures Akka.Persistence.Sql to keep the state log's events and snapshots in one SQLite file.</summary>
internal static class StateJournal
{
    /// <summary>Selects the plugins. They also need <see cref="Setup"/>.</summary>
    public const string Plugins = """
        akka.persistence {
          journal {
            plugin = "akka.persistence.journal.sql"
            sql {
              class = "Akka.Persistence.Sql.Journal.SqlWriteJournal, Akka.Persistence.Sql"
              provider-name = "SQLite.MS"
              use-clone-connection = off
              parallelism = 1
            }
          }
          snapshot-store {
            plugin = "akka.persistence.snapshot-store.sql"
            sql {
              class = "Akka.Persistence.Sql.Snapshot.SqlSnapshotStore, Akka.Persistence.Sql"
              provider-name = "SQLite.MS"
              use-clone-connection = off
            }
          }
        }
        """;

    private const string Silent = """
        akka {
          loglevel = OFF
          stdout-loglevel = OFF
          coordinated-shutdown { exit-clr = off, run-by-clr-shutdown-hook = off }
        }
        """;

    // A plugin's timeout would look like a damaged file. The caller's own, shorter timeout reports a slow read.
    private const string WithoutTimeouts = """
        akka.persistence {
          journal.sql { recovery-event-timeout = 1h, circuit-breaker.call-timeout = 1h }
          snapshot-store.sql.circuit-breaker.call-timeout = 1h
        }
        """;

    /// <summary>Connects the plugins to a database file, which is created if it is missing.</summary>
    public static DataOptionsSetup Setup(string file, SemaphoreSlim access, Action<SqliteConnection>? onCommit = null)
    {
        var connectionString = new SqliteConnectionStringBuilder { DataSource = file }.ConnectionString;
        return new DataOptionsSetup(new DataOptions()
            .UseProvider(ProviderName.SQLiteMS)
            .UseConnectionFactory(
                LinqToDB.Data.DataConnection.GetDataProvider(ProviderName.SQLiteMS, connectionString)!,
                _ => new JournalConnection(connectionString, access, onCommit)));
    }

    /// <summary>Starts an actor system that has the journal, and neither remoting nor logging.</summary>
    public static ActorSystem StartLocalSystem(string file) => Start(Setup(file, new SemaphoreSlim(1)));

    public static ActorSystem StartLocalSystem(JournalFiles files) => Start(files.Setup);

    private static ActorSystem Start(DataOptionsSetup journal)
    {
        var config = ConfigurationFactory.ParseString(Silent)
            .WithFallback(ConfigurationFactory.ParseString(WithoutTimeouts))
            .WithFallback(ConfigurationFactory.ParseString(Plugins))
            .WithFallback(ConfigurationFactory.ParseString(AkkaHaSerializer.Configuration));
        return ActorSystem.Create("akkaha-state", BootstrapSetup.Create().WithConfig(config).And(journal));
    }
}
