using System.Diagnostics;
using System.Text.Json;

namespace AkkaHa.Simulation.Workers;

/// <summary>The parent's handle to a worker process.</summary>
internal sealed class WorkerProcess : IDisposable
{
    private readonly Process _process;

    /// <summary><paramref name="program"/> is the simulation's executable and its leading arguments.</summary>
    public WorkerProcess(IReadOnlyList<string> program, string kind, params string[] arguments)
    {
        var start = new ProcessStartInfo(program[0], [.. program.Skip(1), Worker.Command, kind, .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        // Most runs allocate less than this and keep little, so garbage is collected only between runs.
        start.Environment["DOTNET_GCgen0size"] = "0x10000000";
        // A swarm runs the same code for a long time, so profile-guided recompilation makes it about 50 % faster.
        start.Environment["DOTNET_TieredPGO"] = kind == Worker.Swarm ? "1" : "0";
        _process = Process.Start(start) ?? throw new InvalidOperationException($"{program[0]} did not start.");
    }

    /// <summary>Sends a job and waits for the answer.</summary>
    /// <exception cref="InvalidOperationException">The worker exited without an answer.</exception>
    public TAnswer Do<TWork, TAnswer>(TWork work)
    {
        try
        {
            _process.StandardInput.WriteLine(JsonSerializer.Serialize(work, Worker.Format));
            _process.StandardInput.Flush();
        }
        catch (IOException)
        {
            // The worker has exited. The missing answer reports that below.
        }

        return _process.StandardOutput.ReadLine() is { } line
            ? JsonSerializer.Deserialize<TAnswer>(line, Worker.Format)!
            : throw new InvalidOperationException(
                $"A simulation worker exited unexpectedly: {JsonSerializer.Serialize(work, Worker.Format)}");
    }

    public void Kill() => _process.Kill();

    public void Dispose()
    {
        Kill();
        _process.Dispose();
    }
}
