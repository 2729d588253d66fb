using AkkaHa.Lab.Machines;

namespace AkkaHa.Devices.Tests.Linux.Network;

/// <summary>A test that needs network namespaces, which not every host supports.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class NamespacesFactAttribute : FactAttribute
{
    private static readonly Lazy<string?> Obstacle = new(() => LabNetwork.ObstacleAsync(Real.Tools).GetAwaiter().GetResult());

    public NamespacesFactAttribute() => Skip = Obstacle.Value!;
}
