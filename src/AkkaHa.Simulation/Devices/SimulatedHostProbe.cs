using AkkaHa.Core.Model;
using AkkaHa.Devices.Network;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>The kernel of another machine answers while that is on and both ways are open.</summary>
internal sealed class SimulatedHostProbe(Machine machine, Coroutines loop) : IHostProbe
{
    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(1);

    public Task<bool> AnswersAsync(NodeName node, TimeSpan patience, CancellationToken cancellationToken = default) => loop.Run(async () =>
    {
        var world = machine.World;
        var answers = world.Machine(node) is { IsOn: true, IsPaused: false } && !world.Links.IsCut(machine.Name, node) && !world.Links.IsCut(node, machine.Name);
        await loop.Delay(answers ? RoundTrip : patience);
        return answers;
    });
}
