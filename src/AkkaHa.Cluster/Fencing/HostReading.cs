using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Fencing;

namespace AkkaHa.Cluster.Fencing;

/// <summary>Probes a node's host independently of its fence devices. See <see cref="HostAnswers"/>.</summary>
internal static class HostReading
{
    public static Task<HostReply> ProbeHostAsync(
        this FenceDevices fencing, NodeName host, TimeSpan timeout, CancellationToken stop) =>
        fencing.HostProbe?.ProbeAsync(host, timeout, stop) ?? Task.FromResult(HostReply.Silent);

    /// <summary>The host probe as a power reading: either on or unknown.</summary>
    public static async Task<FenceReading> AskHostAsync(
        this FenceDevices fencing, NodeName host, TimeSpan timeout, CancellationToken stop) =>
        ToReading(host, await fencing.ProbeHostAsync(host, timeout, stop).ConfigureAwait(false));

    /// <summary>Probes the host, but ignores a TCP reset while its own BMC reads off. This is not a proof.</summary>
    public static async Task<FenceReading> AskHostAndBmcAsync(
        this FenceDevices fencing, NodeName host, ClusterState committed, CancellationToken stop)
    {
        var reply = await fencing.ProbeHostAsync(host, HostAnswers.ProbeTimeout, stop).ConfigureAwait(false);
        var bmc = fencing.ProvingLevels(host, committed).SelectMany(level => level)
            .FirstOrDefault(device => fencing.Owners.IsOwnBmc(host, device));
        var isOutranked = reply == HostReply.Reset && bmc is not null
            && (await bmc.StatusAsync(host, stop).ConfigureAwait(false)).State == PowerState.Off;
        return ToReading(host, isOutranked ? HostReply.Silent : reply);
    }

    /// <summary>Checks an operator's claim that a host is off, on the storage and on the network.</summary>
    public static Task<FenceReading> CheckHostAsync(this FenceDevices fencing, NodeName host, CancellationToken stop) =>
        fencing.Heartbeat?.IsAliveWithoutLease(host) == true
            ? Task.FromResult(new FenceReading(false, IsOn: true, $"{host}: it writes its storage heartbeat, so it is on."))
            : fencing.AskHostAsync(host, HostAnswers.ProbeTimeout, stop);

    /// <summary>Probes the host while devices are read. The readings of its own devices must come first.</summary>
    public static async Task<(PowerReading[] Read, FenceReading Host)> WithHostAsync(
        this Task<PowerReading[]> reading,
        FenceDevices fencing,
        NodeName host,
        IEnumerable<IFenceDevice> own,
        CancellationToken stop)
    {
        var reply = await fencing.ProbeHostAsync(host, HostAnswers.ShortTimeout, stop).ConfigureAwait(false);
        var read = await reading.ConfigureAwait(false);
        if (fencing.Heartbeat is { } heartbeat && await heartbeat.WritesAgainAsync(host).ConfigureAwait(false))
            return (read, ToReading(host, HostReply.Accepted));
        var isDisputed = reply == HostReply.Reset
            && own.Zip(read).Any(d => d.Second.State == PowerState.Off && fencing.Owners.IsOwnBmc(host, d.First));
        return (read, isDisputed ? HostAnswers.DisputedReset(host) : ToReading(host, reply));
    }

    public static FenceReading ToReading(NodeName host, HostReply reply) => HostAnswers.Reading(host, reply != HostReply.Silent);
}
