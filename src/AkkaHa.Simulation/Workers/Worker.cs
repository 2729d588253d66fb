using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaHa.Simulation.Hooks;
using AkkaHa.Simulation.Runs;

namespace AkkaHa.Simulation.Workers;

/// <summary>A process that simulates for another one: it gets one piece of work a line on standard input, and answers each with a line.</summary>
internal static class Worker
{
    public const string Command = "worker";

    public const string Swarm = "swarm";
    public const string FalseAlarms = "false-alarms";
    public const string Tests = "tests";

    /// <summary>How work and answers are written.</summary>
    public static JsonSerializerOptions Format { get; } = new() { Converters = { new JsonStringEnumConverter() } };

    public static int Serve(string kind, string[] arguments)
    {
        // Ctrl-C in a terminal reaches every process of it; who gives the work decides.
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
        // What is printed on the way must not come between.
        Console.SetOut(Console.Error);
        while (Console.In.ReadLine() is { } line)
        {
            answers.WriteLine(OnOwnThread(() => work(line)));
            answers.Flush();
            // Hardly anything lives now. A collection in the midst of a run would keep a whole world and carry it along.
            MachineCalls.Machine = null;
            GC.Collect(0);
        }
    }

    /// <summary>Akka.NET keeps what belongs to an actor system in the thread's own storage: with the thread it goes, or a long run would keep all of its worlds.</summary>
    private static string OnOwnThread(Func<string> work)
    {
        var answer = "";
#pragma warning disable RS0030 // It is alone: the one before waits for it.
        var thread = new Thread(() => answer = work(), 16 << 20);
#pragma warning restore RS0030
        thread.Start();
        thread.Join();
        return answer;
    }
}
