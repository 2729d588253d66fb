using Akka.Actor.Setup;
using Akka.Event;

namespace AkkaHa.Simulation.World;

/// <summary>Gives an actor system's logger its trace.</summary>
internal sealed class TraceSetup(Trace trace, string node) : Setup
{
    public Trace Trace => trace;

    public string Node => node;
}

/// <summary>Writes what the actors log into the trace of the run.</summary>
internal sealed class TraceLogger : DefaultLogger
{
    private readonly TraceSetup _setup = Context.System.Settings.Setup.Get<TraceSetup>().Value;

    protected override void Print(LogEvent logEvent) =>
        _setup.Trace.Add(_setup.Node, WithoutFrames($"log {logEvent.LogLevel()} {logEvent.Message}{Cause(logEvent)}"));

    // The frames of a logged exception depend on what the JIT has inlined so far, which differs between runs.
    private static string WithoutFrames(string text) =>
        string.Join('\n', text.Split('\n').Where(line => !line.StartsWith("   at ", StringComparison.Ordinal)));

    private static string Cause(LogEvent logEvent) =>
        logEvent is Error { Cause: { } cause } ? $" ({cause.GetType().Name}: {cause.Message})" : "";
}
