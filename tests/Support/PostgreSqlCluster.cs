using System.Diagnostics;
using Npgsql;

namespace AkkaHa.TestSupport;

/// <summary>A private PostgreSQL server in a temporary directory, with the binaries of the Debian package.</summary>
public sealed class PostgreSqlCluster : IDisposable
{
    private readonly string _binaries;
    private readonly string _folder;
    private readonly string _data;
    private readonly int _port;
    private int _databases;

    public PostgreSqlCluster()
    {
        _binaries = FindBinaries();
        _folder = Directory.CreateTempSubdirectory("akkaha-pg-").FullName;
        _data = Path.Combine(_folder, "data");
        _port = Ports.Free();
        if (IsRoot)
            Run("chown", "postgres", _folder);
        AsServer("initdb", "-D", _data, "-U", "postgres", "-A", "trust", "-E", "UTF8", "--locale=C", "--no-instructions");
        Start();
    }

    private static bool IsRoot => Environment.UserName == "root";

    public string CreateDatabase()
    {
        var name = $"test{Interlocked.Increment(ref _databases)}";
        using var connection = new NpgsqlConnection($"{For("postgres")};Pooling=False");
        connection.Open();
        using var command = new NpgsqlCommand($"CREATE DATABASE {name}", connection);
        command.ExecuteNonQuery();
        return For(name);
    }

    public void Start() => AsServer(
        "pg_ctl", "-D", _data, "-w", "-l", Path.Combine(_folder, "log"), "-o", $"-p {_port} -k {_folder} -c listen_addresses=127.0.0.1", "start");

    /// <summary>Kills the server as a crash would, without finishing or flushing anything.</summary>
    public void Crash() => AsServer("pg_ctl", "-D", _data, "-w", "-m", "immediate", "stop");

    public void Dispose()
    {
        try
        {
            Crash();
        }
        finally
        {
            Directory.Delete(_folder, recursive: true);
        }
    }

    private static string FindBinaries()
    {
        const string Root = "/usr/lib/postgresql";
        var found = Directory.Exists(Root)
            ? Directory.GetDirectories(Root).OrderByDescending(d => int.TryParse(Path.GetFileName(d), out var version) ? version : 0)
                .Select(d => Path.Combine(d, "bin")).FirstOrDefault(d => File.Exists(Path.Combine(d, "initdb")))
            : null;
        return found ?? throw new InvalidOperationException(
            $"These tests run on a real PostgreSQL, and there is none in {Root}: install the package postgresql (apt-get install postgresql).");
    }

    private string For(string database) => $"Host=127.0.0.1;Port={_port};Username=postgres;Database={database}";

    // The server refuses to run as root.
    private void AsServer(string command, params string[] arguments)
    {
        var binary = Path.Combine(_binaries, command);
        if (IsRoot)
            Run("runuser", ["-u", "postgres", "--", binary, .. arguments]);
        else
            Run(binary, arguments);
    }

    private void Run(string command, params string[] arguments)
    {
        var start = new ProcessStartInfo(command, arguments) { WorkingDirectory = _folder, RedirectStandardInput = true };
        using var process = Process.Start(start)!;
        process.StandardInput.Close();
        process.WaitForExit();
        if (process.ExitCode != 0) throw new InvalidOperationException($"{command} {string.Join(' ', arguments)} ended with {process.ExitCode}; see its output above.");
    }
}

/// <summary>The tests that share a server.</summary>
[CollectionDefinition(Name)]
public sealed class PostgreSqlCollection : ICollectionFixture<PostgreSqlCluster>
{
    public const string Name = "PostgreSQL";
}
