using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>A power device as one node's daemon uses it.</summary>
internal sealed class SimulatedPowerDevice(Machine user, PowerControl control) : IFenceDevice
{
    public string Name => control.Name;

    public string Kind => "simulated";

    public bool ProvesOff => true;

    public bool ReadsMachine => control == control.Machine.Bmc;

    IEventLog? IFenceDevice.EventLog =>
        ReadsMachine && user.World.Settings.HasEventLogs ? control.Machine.EventLog.ReadBy(user) : null;

    public Task<PowerReading> StatusAsync(NodeName node, CancellationToken cancellationToken = default) => control.Status(user);

    public Task<SystemUuid?> IdentifyAsync(NodeName node, CancellationToken cancellationToken = default) =>
        ReadsMachine && (control.Machine.BmcWiredTo ?? control.Machine).SystemUuid is { } uuid
            ? control.Identify(user, uuid)
            : Task.FromResult<SystemUuid?>(null);

    public Task<FenceOutcome> OffAsync(NodeName node, CancellationToken cancellationToken = default)
    {
        user.World.Oracles.FenceBegins(user, node);
        return control.Switch(user, PowerState.Off, cancellationToken);
    }

    public Task<FenceOutcome> OnAsync(NodeName node, CancellationToken cancellationToken = default) =>
        control.Switch(user, PowerState.On, cancellationToken);
}
