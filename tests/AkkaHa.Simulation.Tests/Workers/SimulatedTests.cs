using System.Reflection;
using System.Text;
using System.Text.Json;
using Xunit.Abstractions;

namespace AkkaHa.Simulation.Tests.Workers;

/// <summary>A test to run in a simulation process.</summary>
/// <param name="Class">The full name of its class.</param>
/// <param name="Method">Its name.</param>
/// <param name="Arguments">Its arguments.</param>
public sealed record SimulatedTest(string Class, string Method, JsonElement[] Arguments);

/// <summary>The result of a test.</summary>
/// <param name="Failure">What went wrong; null if nothing did.</param>
/// <param name="Output">What it wrote.</param>
public sealed record SimulatedOutcome(string? Failure, string Output);

/// <summary>The entry point that the simulation process calls for each test.</summary>
public static class SimulatedTests
{
    public static string Run(string line) => JsonSerializer.Serialize(Run(JsonSerializer.Deserialize<SimulatedTest>(line)!));

    /// <summary>A violation fails the test, whatever it asserts: a world that has one merely stops.</summary>
    internal static SimulatedOutcome Run(SimulatedTest test)
    {
        using var watch = new ViolationWatch();
        var outcome = Invoke(test);
        return watch.Seen is [var first, ..] ? outcome with { Failure = $"{first}\n{outcome.Failure}" } : outcome;
    }

    private static SimulatedOutcome Invoke(SimulatedTest test)
    {
        var output = new Output();
        try
        {
            var type = typeof(SimulatedTests).Assembly.GetType(test.Class, throwOnError: true)!;
            // A test with a parameter of an internal type is internal itself.
            var method = type.GetRuntimeMethods().Single(each => each.Name == test.Method);
            var instance = Activator.CreateInstance(type, type.GetConstructors()[0].GetParameters().Length == 0 ? [] : [output]);
            var arguments = method.GetParameters().Zip(test.Arguments, (p, value) => value.Deserialize(p.ParameterType)).ToArray();
            method.Invoke(instance, BindingFlags.DoNotWrapExceptions, null, arguments, null);
            (instance as IDisposable)?.Dispose();
            return new SimulatedOutcome(null, output.ToString());
        }
        catch (Exception e)
        {
            return new SimulatedOutcome(e.ToString(), output.ToString());
        }
    }

    private sealed class Output : ITestOutputHelper
    {
        private readonly StringBuilder _text = new();

        public void WriteLine(string message) => _text.AppendLine(message);

        public void WriteLine(string format, params object[] args) => _text.AppendFormat(null, format, args).AppendLine();

        public override string ToString() => _text.ToString();
    }
}
