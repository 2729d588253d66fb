using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Fencing;

namespace AkkaHa.Cluster.Fencing;

/// <summary>A device in one of a node's fence levels.</summary>
internal sealed record LevelDevice(NodeName Node, int Level, IFenceDevice Device)
{
    public static IEnumerable<LevelDevice> Of(NodeName node, int level, IEnumerable<IFenceDevice> devices) =>
        devices.Select(device => new LevelDevice(node, level, device));
}

/// <summary>What a device read.</summary>
internal sealed record DevicePower(LevelDevice Use, PowerState State, string Detail)
{
    public FenceReading Reading => new(State == PowerState.Off, State == PowerState.On, Detail);

    public NodePowerReading WithSource => new(Use.Node, Use.Level, Use.Device.Means, Use.Device.ReadsMachine, Reading);
}

/// <summary>Readings taken at the same time. <c>Host</c> is null if the host was not probed.</summary>
internal sealed record PowerRound(ImmutableList<DevicePower> Devices, FenceReading? Host = null)
{
    public IEnumerable<NodePowerReading> Readings => Devices.Select(device => device.WithSource);

    public PowerEvidence About(NodeName node, int level) => PowerEvidence.Of(node, level, Readings, Host);
}

/// <summary>
/// Takes every reading of a node's power: from its fence devices, its address and its storage heartbeat. It switches
/// nothing and judges nothing; see <see cref="PowerEvidence"/> and <see cref="HostAnswers"/>.
/// </summary>
internal sealed class PowerReader(FenceDevices fencing)
{
    public static async Task<FenceReading> ReadAsync(NodeName node, IFenceDevice device, CancellationToken stop) =>
        (await ReadAsync([new LevelDevice(node, 0, device)], stop).ConfigureAwait(false)).Devices[0].Reading;

    /// <summary>Reads the devices in parallel.</summary>
    public static Task<PowerRound> ReadAsync(ImmutableList<LevelDevice> uses, CancellationToken stop) =>
        RoundAsync(uses, use => use.Device.StatusAsync(use.Node, stop));

    /// <summary>Reads as a reader that repeats itself must: without the devices whose logins are paused.</summary>
    public static Task<PowerRound> PollAsync(ImmutableList<LevelDevice> uses, CancellationToken stop) => RoundAsync(
        uses,
        use => use.Device.Logins?.PauseReason is { } reason
            ? Task.FromResult(PowerReading.Unknown(reason))
            : use.Device.StatusAsync(use.Node, stop));

    /// <inheritdoc cref="PollAsync(ImmutableList{LevelDevice}, CancellationToken)" />
    public static async Task<FenceReading> PollAsync(NodeName node, IFenceDevice device, CancellationToken stop) =>
        (await PollAsync([new LevelDevice(node, 0, device)], stop).ConfigureAwait(false)).Devices[0].Reading;

    /// <summary>Probes a host while devices are read. Its own devices must come first.</summary>
    public Task<PowerRound> ReadWithHostAsync(NodeName host, ImmutableList<LevelDevice> uses, CancellationToken stop) =>
        WithHostAsync(host, ReadAsync(uses, stop), stop);

    /// <inheritdoc cref="ReadWithHostAsync" />
    public async Task<PowerRound> WithHostAsync(NodeName host, Task<PowerRound> reading, CancellationToken stop)
    {
        var reply = await ProbeAsync(host, HostAnswers.ShortTimeout, stop).ConfigureAwait(false);
        var round = await reading.ConfigureAwait(false);
        if (fencing.Heartbeat is { } heartbeat && await heartbeat.WritesAgainAsync(host).ConfigureAwait(false))
            reply = HostReply.Accepted;
        var isOwnBmcOff = IsOwnBmcOff(host, round.Devices.TakeWhile(read => read.Use.Node == host));
        return round with { Host = HostAnswers.Weigh(host, reply, isOwnBmcOff) };
    }

    public Task<HostReply> ProbeAsync(NodeName host, TimeSpan timeout, CancellationToken stop) =>
        fencing.HostProbe?.ProbeAsync(host, timeout, stop) ?? Task.FromResult(HostReply.Silent);

    /// <summary>Probes the host, but ignores a TCP reset while its own BMC reads off. This is not a proof.</summary>
    public async Task<bool> IsHostOnAsync(NodeName host, ClusterState committed, CancellationToken stop)
    {
        var reply = await ProbeAsync(host, HostAnswers.ProbeTimeout, stop).ConfigureAwait(false);
        var bmc = fencing.ProvingLevels(host, committed).SelectMany(level => level)
            .FirstOrDefault(device => fencing.Owners.IsOwnBmc(host, device));
        var isOwnBmcOff = reply == HostReply.Reset && bmc is not null
            && (await PollAsync(host, bmc, stop).ConfigureAwait(false)).IsOff;
        return HostAnswers.IsOn(host, reply, isOwnBmcOff);
    }

    /// <summary>Checks an operator's claim that a host is off, on the storage and on the network.</summary>
    public async Task<FenceReading> CheckHostAsync(NodeName host, CancellationToken stop) =>
        fencing.Heartbeat?.IsAliveWithoutLease(host) == true
            ? new FenceReading(IsOff: false, IsOn: true, $"{host}: it writes its storage heartbeat, so it is on.")
            : HostAnswers.Weigh(
                host, await ProbeAsync(host, HostAnswers.ProbeTimeout, stop).ConfigureAwait(false), isOwnBmcOff: false);

    public bool IsOwnBmcOff(NodeName host, IEnumerable<DevicePower> devices) =>
        devices.Any(d => d.Use.Node == host && d.Reading.IsOff && fencing.Owners.IsOwnBmc(host, d.Use.Device));

    private static async Task<PowerRound> RoundAsync(
        ImmutableList<LevelDevice> uses, Func<LevelDevice, Task<PowerReading>> read)
    {
        var readings = await Task.WhenAll(uses.Select(read)).ConfigureAwait(false);
        return new PowerRound([.. uses.Zip(readings, (use, power) => new DevicePower(use, power.State, power.Detail))]);
    }
}
