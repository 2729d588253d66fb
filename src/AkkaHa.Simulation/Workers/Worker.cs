using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaHa.Simulation.Hooks;
using AkkaHa.Simulation.Runs;

namespace AkkaHa.Simulation.Workers;

/// <summary>A worker process. It reads one job per line from standard input, and answers each with one line.</summary>
internal static class Worker
{
    public const string Command = "worker";

    public const string Swarm = "swarm";
    public const string FalseAlarms = "false-alarms";
    public const string Tests = "tests";

    public static JsonSerializerOptions Format { get; } = new() { Converters = { new JsonStringEnumConverter() } };

    public static int Serve(string kind, string[] arguments)
    {
        // Ctrl-C reaches every process of the terminal. The parent decides when to stop.
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal => signal.Cancel = true);
        TakenThreadPool.Take();
        switch (kind)
        {
            case Swarm:
                Answer<RunPlan, RunResult>(plan => Run.Of(plan));
                return 0;
            case FalseAlarms:
                Answer<DisturbanceWork, FalseAlarmCount>(work => Runs.FalseAlarms.Count(work.Settings, work.Disturbance, work.Seeds));
                return 0;
            case Tests:
                Answer(TestHost.Load(arguments[0]));
                return 0;
            default:
                Console.Error.WriteLine($"There is no work of the kind '{kind}'.");
                return 2;
        }
    }

    private static void Answer<TWork, TAnswer>(Func<TWork, TAnswer> work) =>
        Answer(line => JsonSerializer.Serialize(work(JsonSerializer.Deserialize<TWork>(line, Format)!), Format));

    private static void Answer(Func<string, string> work)
    {
        var answers = Console.Out;
        // Other output must not mix with the answers.
        Console.SetOut(Console.Error);
        while (Console.In.ReadLine() is { } line)
        {
            answers.WriteLine(OnOwnThread(() => work(line)));
            answers.Flush();
            // Almost nothing is alive now. A collection during a run would promote a whole world.
            MachineCalls.Machine = null;
            GC.Collect(0);
        }
    }

    /// <summary>
    /// Akka.NET keeps actor system state in thread-local storage. A new thread per job keeps the worlds from leaking.
    /// </summary>
    private static string OnOwnThread(Func<string> work)
    {
        var answer = "";
#pragma warning disable RS0030 // No concurrency: the calling thread waits for it.
        var thread = new Thread(() => answer = work(), 16 << 20);
#pragma warning restore RS0030
        thread.Start();
        thread.Join();
        return answer;
    }
}
