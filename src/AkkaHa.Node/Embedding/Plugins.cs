using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using AkkaHa.Devices.Drivers.Commands;
using AkkaHa.Devices.Drivers.Embedded;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Agents;
using AkkaHa.Devices.Fencing.Exec;
using AkkaHa.Devices.Fencing.Ipmi;
using AkkaHa.Devices.Fencing.Manual;
using AkkaHa.Devices.Fencing.Plugs;
using AkkaHa.Devices.Fencing.Redfish;
using AkkaHa.Devices.Fencing.Sbd;
using AkkaHa.Devices.Fencing.Ssh;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;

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
        IpmiSettings.DeviceType,
        RedfishSettings.DeviceType,
        AgentSettings.DeviceType,
        SbdSettings.DeviceType,
        SshSettings.DeviceType,
        ExecSettings.DeviceType,
        ManualSettings.DeviceType,
        PlugSettings.Shelly,
        PlugSettings.Tasmota,
    ];

    public ImmutableList<Action<ActorSystem, IServiceProvider>> ActorStarters { get; init; } = [];

    /// <summary>The services of the host; null if the node was not configured with the builder.</summary>
    public IServiceProvider? Services { get; init; }

    public IEnumerable<CustomDriverType> CustomDrivers => Drivers.OfType<CustomDriverType>();

    public static bool IsCustomDriver(string? name) =>
        name is not null && !BuiltIn.Drivers.Exists(type => type.Name == name);

    /// <summary>The driver of that name. An embedder's own settings may name one that does not exist.</summary>
    public DriverType Driver(string name) => Drivers.Find(type => type.Name == name) ?? new UnknownDriver(name);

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

    private sealed class UnknownDriver(string name) : DriverType(name)
    {
        public override IHypervisor Create(DriverNode node, DriverTools host) =>
            throw new InvalidOperationException($"There is no driver '{Name}'.");
    }
}
