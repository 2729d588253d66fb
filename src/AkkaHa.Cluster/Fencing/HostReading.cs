using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Fencing;

namespace AkkaHa.Cluster.Fencing;

/// <summary>Probes a node's host independently of its fence devices. See <see cref="HostAnswers"/>.</summary>
internal static class HostReading
{
    public static Task<HostReply> ProbeHostAsync(
        this NodeContext node, NodeName host, TimeSpan timeout, CancellationToken stop) =>
        node.HostProbe?.ProbeAsync(host, timeout, stop) ?? Task.FromResult(HostReply.Silent);

    /// <summary>The host probe as a power reading: either on or unknown.</summary>
    public static async Task<FenceReading> AskHostAsync(
        this NodeContext node, NodeName host, TimeSpan timeout, CancellationToken stop) =>
        ToReading(host, await node.ProbeHostAsync(host, timeout, stop).ConfigureAwait(false));

    /// <summary>Probes the host, but ignores a TCP reset while its own BMC reads off. This is not a proof.</summary>
    public static async Task<FenceReading> AskHostAndBmcAsync(
        this NodeContext node, NodeName host, ClusterState committed, CancellationToken stop)
    {
        var reply = await node.ProbeHostAsync(host, HostAnswers.ProbeTimeout, stop).ConfigureAwait(false);
        var bmc = node.ProvingLevels(host, committed).SelectMany(level => level)
            .FirstOrDefault(device => node.PowerOwners.IsOwnBmc(host, device));
        var isOutranked = reply == HostReply.Reset && bmc is not null
            && (await bmc.StatusAsync(host, stop).ConfigureAwait(false)).State == PowerState.Off;
        return ToReading(host, isOutranked ? HostReply.Silent : reply);
    }

    /// <summary>Checks an operator's claim that a host is off, on the storage and on the network.</summary>
    public static Task<FenceReading> CheckHostAsync(this NodeContext node, NodeName host, CancellationToken stop) =>
        node.Heartbeat?.IsAliveWithoutLease(host) == true
            ? Task.FromResult(new FenceReading(false, IsOn: true, $"{host}: it writes its storage heartbeat, so it is on."))
            : node.AskHostAsync(host, HostAnswers.ProbeTimeout, stop);

    /// <summary>Probes the host while devices are read. The readings of its own devices must come first.</summary>
    public static async Task<(PowerReading[] Read, FenceReading Host)> WithHostAsync(
        this Task<PowerReading[]> reading,
        NodeContext node,
        NodeName host,
        IEnumerable<IFenceDevice> own,
        CancellationToken stop)
    {
        var reply = await node.ProbeHostAsync(host, HostAnswers.ShortTimeout, stop).ConfigureAwait(false);
        var read = await reading.ConfigureAwait(false);
        if (node.Heartbeat is { } heartbeat && await heartbeat.WritesAgainAsync(host).ConfigureAwait(false))
            return (read, ToReading(host, HostReply.Accepted));
        var isDisputed = reply == HostReply.Reset
            && own.Zip(read).Any(d => d.Second.State == PowerState.Off && node.PowerOwners.IsOwnBmc(host, d.First));
        return (read, isDisputed ? HostAnswers.DisputedReset(host) : ToReading(host, reply));
    }

    public static FenceReading ToReading(NodeName host, HostReply reply) => HostAnswers.Reading(host, reply != HostReply.Silent);
}
