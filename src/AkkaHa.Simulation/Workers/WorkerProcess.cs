using System.Diagnostics;
using System.Text.Json;

namespace AkkaHa.Simulation.Workers;

/// <summary>Another process that simulates, as the one that gives it work sees it.</summary>
internal sealed class WorkerProcess : IDisposable
{
    private readonly Process _process;

    /// <param name="program">Program and leading arguments of the simulation.</param>
    /// <param name="kind">What kind of work it gets.</param>
    /// <param name="arguments">What the kind needs.</param>
    public WorkerProcess(IReadOnlyList<string> program, string kind, params string[] arguments)
    {
        var start = new ProcessStartInfo(program[0], [.. program.Skip(1), Worker.Command, kind, .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        // A run makes garbage quickly, mostly less than this, and keeps little of it: it is collected between the runs.
        start.Environment["DOTNET_GCgen0size"] = "0x10000000";
        // A swarm runs the same code for long: measured and compiled a third time, it goes half as fast again.
        start.Environment["DOTNET_TieredPGO"] = kind == Worker.Swarm ? "1" : "0";
        _process = Process.Start(start) ?? throw new InvalidOperationException($"{program[0]} did not start.");
    }

    /// <summary>Gives it a piece of work and waits for the answer.</summary>
    /// <exception cref="InvalidOperationException">It has ended without an answer.</exception>
    public TAnswer Do<TWork, TAnswer>(TWork work)
    {
        try
        {
            _process.StandardInput.WriteLine(JsonSerializer.Serialize(work, Worker.Format));
            _process.StandardInput.Flush();
        }
        catch (IOException)
        {
            // It has ended: the missing answer says so.
        }

        return _process.StandardOutput.ReadLine() is { } line
            ? JsonSerializer.Deserialize<TAnswer>(line, Worker.Format)!
            : throw new InvalidOperationException(
                $"A simulation worker exited unexpectedly: {JsonSerializer.Serialize(work, Worker.Format)}");
    }

    /// <summary>Ends it, whatever it does.</summary>
    public void Kill() => _process.Kill();

    /// <inheritdoc />
    public void Dispose()
    {
        Kill();
        _process.Dispose();
    }
}
