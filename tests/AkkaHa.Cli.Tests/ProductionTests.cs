using System.Reflection;
using AkkaHa.Cli.Commands;

namespace AkkaHa.Cli.Tests;

public sealed class ProductionTests
{
    [Fact]
    public void Node_assemblies_do_not_include_the_lab()
    {
        var akkaha = typeof(CompanionProgram).Assembly;
        var names = new HashSet<string>();
        var open = new Stack<Assembly>([akkaha]);
        while (open.TryPop(out var assembly))
        {
            foreach (var reference in assembly.GetReferencedAssemblies().Where(r => r.Name!.StartsWith("AkkaHa.", StringComparison.Ordinal) && names.Add(r.Name)))
                open.Push(Assembly.Load(reference));
        }

        Assert.Contains("AkkaHa.Node", names);
        Assert.Contains("AkkaHa.Devices", names);
        Assert.DoesNotContain("AkkaHa.Lab", names);
        Assert.DoesNotContain("AkkaHa.Simulation", names);
    }
}
