using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using AkkaHa.Node.Drivers;
using AkkaHa.Node.Fencing;

namespace AkkaHa.Node.Embedding;

/// <summary>The drivers and fence devices that a node's settings may name, and the host's own actors.</summary>
internal sealed record Plugins
{
    public static Plugins BuiltIn { get; } = new();

    public ImmutableList<DriverType> Drivers { get; init; } =
    [
        new QemuDriverType(),
        new LibvirtDriverType(),
        new ProxmoxDriverType(),
        CommandDriverType.Exec,
        CommandDriverType.Ocf,
        new EmbeddedDriverType(),
    ];

    public ImmutableList<FenceDeviceType> FenceDevices { get; init; } =
    [
        new IpmiDeviceType(),
        new AgentDeviceType(),
        new SbdDeviceType(),
        new SshDeviceType(),
        new ExecDeviceType(),
        new ManualDeviceType(),
    ];

    public ImmutableList<Action<ActorSystem, IServiceProvider>> ActorStarters { get; init; } = [];

    /// <summary>The services of the host; null if the node was not configured with the builder.</summary>
    public IServiceProvider? Services { get; init; }

    public IEnumerable<CustomDriverType> CustomDrivers => Drivers.OfType<CustomDriverType>();

    public static bool IsCustomDriver(string? name) =>
        name is not null && !BuiltIn.Drivers.Exists(type => type.Name == name);

    public void StartActors(ActorSystem system)
    {
        foreach (var start in ActorStarters)
        {
            try
            {
                start(system, Services!);
            }
            // The node's resources must not fail with the host's actors.
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                system.Log.Error(e, "A WithActors callback failed. The node continues without its actors.");
            }
        }
    }
}
