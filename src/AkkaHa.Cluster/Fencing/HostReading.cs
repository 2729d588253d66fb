using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Fencing;

namespace AkkaHa.Cluster.Fencing;

/// <summary>Asks the host of a node beside its fence devices: <see cref="HostAnswers"/>.</summary>
internal static class HostReading
{
    /// <summary>How the host's address replies.</summary>
    public static Task<HostReply> ProbeHostAsync(
        this NodeContext node, NodeName host, TimeSpan timeout, CancellationToken stop) =>
        node.HostProbe?.ProbeAsync(host, timeout, stop) ?? Task.FromResult(HostReply.Silent);

    /// <summary>What the host says: that it is on, or nothing.</summary>
    public static async Task<DeviceWord> AskHostAsync(
        this NodeContext node, NodeName host, TimeSpan patience, CancellationToken stop) =>
        Word(host, await node.ProbeHostAsync(host, patience, stop).ConfigureAwait(false));

    /// <summary>The same, but a reset does not count while the host's own BMC reads off. This is no proof.</summary>
    public static async Task<DeviceWord> AskHostAndBmcAsync(
        this NodeContext node, NodeName host, ClusterState committed, CancellationToken stop)
    {
        var reply = await node.ProbeHostAsync(host, HostAnswers.Patience, stop).ConfigureAwait(false);
        var bmc = node.ProvingLevels(host, committed).SelectMany(level => level)
            .FirstOrDefault(device => node.PowerOwners.IsOwnBmc(host, device));
        var isOutranked = reply == HostReply.Reset && bmc is not null
            && (await bmc.StatusAsync(host, stop).ConfigureAwait(false)).State == PowerState.Off;
        return Word(host, isOutranked ? HostReply.Silent : reply);
    }

    /// <summary>Checks an operator's claim that a host is off, on the storage and on the network.</summary>
    public static Task<DeviceWord> CheckHostAsync(this NodeContext node, NodeName host, CancellationToken stop) =>
        node.Heartbeat?.IsAliveWithoutLease(host) == true
            ? Task.FromResult(new DeviceWord(false, IsOn: true, $"{host}: it writes its storage heartbeat, so it is on."))
            : node.AskHostAsync(host, HostAnswers.Patience, stop);

    /// <summary>Asks the host while devices are read. The first readings are those of its own devices.</summary>
    public static async Task<(PowerReading[] Read, DeviceWord Host)> WithHostAsync(
        this Task<PowerReading[]> reading,
        NodeContext node,
        NodeName host,
        IEnumerable<IFenceDevice> own,
        CancellationToken stop)
    {
        var reply = await node.ProbeHostAsync(host, HostAnswers.ShortPatience, stop).ConfigureAwait(false);
        var read = await reading.ConfigureAwait(false);
        if (node.Heartbeat is { } heartbeat && await heartbeat.WritesAgainAsync(host).ConfigureAwait(false))
            return (read, Word(host, HostReply.Accepted));
        var isDisputed = reply == HostReply.Reset
            && own.Zip(read).Any(d => d.Second.State == PowerState.Off && node.PowerOwners.IsOwnBmc(host, d.First));
        return (read, isDisputed ? HostAnswers.DisputedReset(host) : Word(host, reply));
    }

    public static DeviceWord Word(NodeName host, HostReply reply) => HostAnswers.Word(host, reply != HostReply.Silent);
}
