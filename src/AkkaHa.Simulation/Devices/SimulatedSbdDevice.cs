using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Devices.Fencing;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>Orders a machine through its SBD mailbox to power itself off. This is not a proof.</summary>
internal sealed class SimulatedSbdDevice(Machine user, Machine target) : IFenceDevice
{
    private static readonly TimeSpan MessageWait = TimeSpan.FromSeconds(10);

    public string Name => "sbd";

    public string Kind => "sbd";

    public bool ProvesOff => false;

    public bool SwitchesPower => false;

    public Task<PowerReading> StatusAsync(NodeName node, CancellationToken cancellationToken = default) =>
        Task.FromResult(PowerReading.Unknown($"{node}: SBD disks tell nothing of its power"));

    public Task<FenceOutcome> OffAsync(NodeName node, CancellationToken cancellationToken = default)
    {
        user.World.Oracles.FenceBegins(user, node);
        return Send(SbdCommand.Off, PowerState.Off, MessageWait, cancellationToken);
    }

    public Task WithdrawAsync(NodeName node)
    {
        if (user.Mailbox.IsReadable)
            target.Mailbox.Write(SbdCommand.Clear);
        return Task.CompletedTask;
    }

    public Task<FenceOutcome> OnAsync(NodeName node, CancellationToken cancellationToken = default) =>
        Send(SbdCommand.Clear, PowerState.On, TimeSpan.Zero, cancellationToken);

    private Task<FenceOutcome> Send(SbdCommand order, PowerState wanted, TimeSpan wait, CancellationToken stop) =>
        user.World.Loop.Run(async () =>
        {
            target.Mailbox.Write(order);
            await user.World.Loop.Delay(wait);
            stop.ThrowIfCancellationRequested();
            var detail = $"{target.Name} was told {order} through its mailbox: no proof";
            return new FenceOutcome(wanted, FenceVerdict.Claimed, false, detail, wait);
        });
}
