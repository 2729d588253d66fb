using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>Another machine's kernel answers while it is on and the link is open in both directions.</summary>
internal sealed class SimulatedHostProbe(Machine machine, Coroutines loop) : IHostProbe
{
    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(1);

    public Task<bool> AnswersAsync(NodeName node, TimeSpan patience, CancellationToken cancellationToken = default) =>
        loop.Run(async () => await ProbeAsync(node, patience, cancellationToken) != HostReply.Silent);

    public Task<HostReply> ProbeAsync(NodeName node, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        loop.Run(async () =>
        {
            var reply = ReplyOf(machine.World.Machine(node));
            await loop.Delay(reply == HostReply.Silent ? timeout : RoundTrip);
            return reply;
        });

    private HostReply ReplyOf(Machine host)
    {
        var links = machine.World.Links;
        var isCut = links.IsCut(machine.Name, host.Name) || links.IsCut(host.Name, machine.Name);
        if (host is { IsOn: true, IsPaused: false } && !isCut)
            return host.Daemon is null ? HostReply.Reset : HostReply.Accepted;
        return host.IsBehindRejectingFirewall ? HostReply.Reset : HostReply.Silent;
    }
}
