using System.Diagnostics;
using System.Text.Json;

namespace AkkaHa.Cli.Tests;

[Collection(SlowFirstOrderer.Slow + nameof(SimulateTests))]
[Trait("Tier", "System")]
public sealed class SimulateTests : IDisposable
{
    private readonly Scratch _scratch = new();

    /// <summary>Four VMs on three machines with room for one each: the fourth can never run.</summary>
    private const string Hopeless = """{ "seed": 1, "nodes": 3, "vms": 4, "vms-per-machine": 1, "safety-seconds": 20 }""";

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task Two_processes_print_the_same_trace_for_a_seed()
    {
        var first = await Trace("--seed", "4", "--minutes", "1");
        var second = await Trace("--seed", "4", "--minutes", "1");
        Assert.Equal(first, second);
        Assert.Contains("FAULT", first, StringComparison.Ordinal);
        Assert.DoesNotContain(" at Akka.", first, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_plan_that_breaks_a_rule_ends_with_exit_code_1_and_the_rule()
    {
        var file = Path.Combine(_scratch.Folder, "hopeless.json");
        await File.WriteAllTextAsync(file, Hopeless);

        var result = await Akkaha.Run(_scratch.Folder, "simulate", "--replay", file);

        Assert.Equal(1, result.ExitCode);
        Assert.Matches("seed 1: L1 at [0-9.]+ s: ", result.Output);
    }

    [Fact]
    public async Task The_seed_summary_is_one_JSON_object_on_request()
    {
        var result = await Akkaha.Run(_scratch.Folder, "simulate", "--seeds", "1..2", "--nodes", "3", "--minutes", "3", "--faults", "daemon-crash", "--json");
        Assert.Equal(0, result.ExitCode);
        var summary = JsonDocument.Parse(result.Output).RootElement;
        Assert.Equal(2, summary.GetProperty("seeds").GetInt32());
        Assert.Empty(summary.GetProperty("violations").EnumerateObject());
        Assert.Equal(["DaemonCrash"], summary.GetProperty("faults").EnumerateObject().Select(f => f.Name));
    }

    [Fact]
    public async Task Ctrl_C_in_the_middle_of_a_run_still_gives_the_summary()
    {
        using var simulation = Akkaha.Start(_scratch.Folder, "simulate", "--seed", "4", "--hours", "1000", "--trace");
        try
        {
            var error = simulation.StandardError.ReadToEndAsync();
            while (await simulation.StandardOutput.ReadLineAsync() is { } line && !line.Contains("FAULT", StringComparison.Ordinal))
                Assert.DoesNotContain("violations", line, StringComparison.Ordinal);

            // The shell has its own kill. The program is not in a minimal Debian.
            Process.Start("sh", ["-c", $"kill -INT {simulation.Id}"])!.WaitForExit();
            var rest = await simulation.StandardOutput.ReadToEndAsync(new CancellationTokenSource(TimeSpan.FromMinutes(2)).Token);
            await simulation.WaitForExitAsync();

            Assert.Matches("seeds +0", rest);
            Assert.Matches("violations +0", rest);
            Assert.Equal("interrupted", (await error).Trim());
            Assert.Equal(1, simulation.ExitCode);
        }
        finally
        {
            // A run that missed the signal would take a core from all later tests.
            simulation.Kill(entireProcessTree: true);
        }
    }

    [Fact]
    public async Task An_invalid_seed_range_is_bad_input()
    {
        var result = await Akkaha.Run(_scratch.Folder, "simulate", "--seeds", "five");
        Assert.Equal(2, result.ExitCode);
        Assert.Contains("A..B", result.Error, StringComparison.Ordinal);
    }

    private async Task<string> Trace(params string[] what)
    {
        var result = await Akkaha.Run(_scratch.Folder, ["simulate", .. what, "--trace", "--log"]);
        Assert.Equal(0, result.ExitCode);
        // The last line is the hash of every step of the loop.
        Assert.Contains("trace ", result.Output, StringComparison.Ordinal);
        return result.Output;
    }
}
