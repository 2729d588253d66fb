using System.Reflection;
using AkkaHa.Cli.Commands;

namespace AkkaHa.Cli.Tests;

public sealed class ProductionTests
{
    [Fact]
    public void What_runs_on_a_node_holds_no_lab()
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
