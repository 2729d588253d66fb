using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Fencing.Agents;

/// <summary>
/// <c>fence_scsi</c> or <c>fence_mpath</c>. Only nodes with a registered key can write to the reserved LUNs, and any of
/// them can remove the key of another.
/// </summary>
internal sealed class ReservationDevice(IFenceDevice agent, NodeName self) : IFenceDevice
{
    public string Name => agent.Name;

    public string Kind => agent.Kind;

    public string Means => agent.Means;

    public bool ProvesOff => agent.ProvesOff;

    public bool MayBeOutlet => false;

    public bool SwitchesPower => false;

    bool IFenceDevice.IsReservation => true;

    public Task<IReadOnlyList<string>> CheckAsync(
        IReadOnlyCollection<NodeName> nodes, CancellationToken cancellationToken = default) =>
        agent.CheckAsync(nodes, cancellationToken);

    // Without a reservation, no key is registered either, but every host can write. The reader's own key tells the two
    // cases apart: a node reserves the LUNs when it registers.
    public async Task<PowerReading> StatusAsync(NodeName node, CancellationToken cancellationToken = default)
    {
        var reading = await agent.StatusAsync(node, cancellationToken).ConfigureAwait(false);
        if (reading.State != PowerState.Off)
            return reading;
        var own = node == self ? reading : await agent.StatusAsync(self, cancellationToken).ConfigureAwait(false);
        return own.State switch
        {
            PowerState.On => new(PowerState.Off, $"{node} has no key on the LUNs of device '{Name}'."),
            PowerState.Off => PowerReading.Unknown(
                $"{self} has no key on the LUNs of device '{Name}', so it cannot fence with it. It registers one when "
                + "its daemon starts without guests: see 'Reservations' in san.md."),
            _ => own,
        };
    }

    public Task<FenceOutcome> OffAsync(NodeName node, CancellationToken cancellationToken = default) =>
        agent.OffAsync(node, cancellationToken);

    // The agent would register the other node's key for this host's paths.
    public Task<FenceOutcome> OnAsync(NodeName node, CancellationToken cancellationToken = default) => node == self
        ? agent.OnAsync(node, cancellationToken)
        : Task.FromResult(new FenceOutcome(
            PowerState.On, FenceVerdict.Failed, IsProof: false,
            $"Device '{Name}' switches no power; {node} registers its key when it has joined.", TimeSpan.Zero));
}
