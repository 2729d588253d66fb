using System.Data.Common;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace AkkaHa.Devices.Storage.SharedLeases;

/// <summary>What differs between the databases.</summary>
/// <param name="Now">
/// The wall clock of the database's host, in milliseconds. SQLite runs in this process, so it gets the lease's clock as
/// the parameter <c>@now</c>.
/// </param>
/// <param name="Connect">Creates a connection.</param>
/// <param name="Prepare">A statement to run on every new connection, or null.</param>
internal sealed record SqlDialect(string Now, Func<string, DbConnection> Connect, string? Prepare)
{
    public static readonly SqlDialect Sqlite =
        new("@now", text => new SqliteConnection(text), "PRAGMA synchronous = FULL");

    public static readonly SqlDialect PostgreSql =
        new("(extract(epoch from clock_timestamp()) * 1000)::bigint", text => new NpgsqlConnection(text), null);

    public static SqlDialect Named(string? provider) => provider switch
    {
        "sqlite" => Sqlite,
        "postgresql" => PostgreSql,
        _ => throw new FormatException($"The provider of an SQL lease is '{provider}'; expected sqlite or postgresql."),
    };
}
