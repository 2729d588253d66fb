using System.Reflection;
using System.Runtime.Loader;

namespace AkkaHa.Simulation.Workers;

/// <summary>Runs a test assembly in this process, because a test runner needs its own thread pool.</summary>
internal static class TestHost
{
    /// <summary>Loads the tests, which define the format of their requests and answers.</summary>
    /// <param name="path">An assembly with a method <c>string SimulatedTests.Run(string)</c>.</param>
    public static Func<string, string> Load(string path)
    {
        // This program's own assemblies take precedence, because the tests were built against the published Akka.NET.
        AssemblyLoadContext.Default.Resolving += (context, name) =>
        {
            var file = Path.Combine(Path.GetDirectoryName(path)!, $"{name.Name}.dll");
            return File.Exists(file) ? context.LoadFromAssemblyPath(file) : null;
        };
        var tests = AssemblyLoadContext.Default.LoadFromAssemblyPath(path).GetTypes()
            .Single(t => t.Name == "SimulatedTests");
        return tests.GetMethod("Run", BindingFlags.Static | BindingFlags.Public, [typeof(string)])!
            .CreateDelegate<Func<string, string>>();
    }
}
