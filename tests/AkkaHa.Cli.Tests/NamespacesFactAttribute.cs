using AkkaHa.Devices.Processes;
using AkkaHa.Lab.Machines;

namespace AkkaHa.Cli.Tests;

/// <summary>A test that needs network namespaces, which not every host supports.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class NamespacesFactAttribute : FactAttribute
{
#pragma warning disable RS0030 // Real tools are asked: their clock is the real one.
    private static readonly Lazy<string?> Obstacle = new(() => LabNetwork.ObstacleAsync(new ToolRunner(TimeProvider.System)).GetAwaiter().GetResult());
#pragma warning restore RS0030

    public NamespacesFactAttribute() => Skip = Obstacle.Value!;
}
