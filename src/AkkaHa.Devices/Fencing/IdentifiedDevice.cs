using System.Collections.Concurrent;
using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Agents;

namespace AkkaHa.Devices.Fencing;

/// <summary>
/// Wraps a fence device, and checks which host it controls before it switches and before its "off" counts. Its address
/// may have passed to another host since the last test.
/// </summary>
internal sealed class IdentifiedDevice(IFenceDevice device, PowerOwners owners, TimeProvider time) : IFenceDevice
{
    // A fence operation reads, switches and reads again in quick succession, so one answer serves all three.
    private static readonly TimeSpan IdentityTtl = TimeSpan.FromSeconds(3);

    // An unresponsive device must not delay the next level for long. A slow one is asked again before its "off" counts.
    private static readonly TimeSpan CommandCheckTimeout = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<NodeName, (long At, TimeSpan Took)> _identified = new();

    public string Name => device.Name;

    public string Kind => device.Kind;

    public string Means => device.Means;

    public bool ReadsMachine => device.ReadsMachine;

    public bool MayBeOutlet => device.MayBeOutlet;

    public bool ProvesOff => device.ProvesOff;

    public bool SwitchesPower => device.SwitchesPower;

    public SystemUuid? ExpectedUuid => device.ExpectedUuid;

    ReservedLuns? IFenceDevice.Luns => device.Luns;

    LoginBackoff? IFenceDevice.Logins => device.Logins;

    IEventLog? IFenceDevice.EventLog => device.EventLog;

    /// <summary>Wraps every device in the levels. A device that serves several nodes gets one wrapper.</summary>
    public static ImmutableSortedDictionary<NodeName, ImmutableList<ImmutableList<IFenceDevice>>> WrapAll(
        ImmutableSortedDictionary<NodeName, ImmutableList<ImmutableList<IFenceDevice>>> levels,
        PowerOwners owners,
        TimeProvider time)
    {
        var identified = levels.Values.SelectMany(node => node).SelectMany(level => level).Distinct()
            .ToDictionary(d => d, IFenceDevice (d) => new IdentifiedDevice(d, owners, time));
        foreach (var wrapped in identified.Keys)
            wrapped.SelectBy(owners.HostUuid);
        return levels.ToImmutableSortedDictionary(
            node => node.Key, node => node.Value.ConvertAll(level => level.ConvertAll(d => identified[d])));
    }

    public Task<IReadOnlyList<string>> CheckAsync(
        IReadOnlyCollection<NodeName> nodes, CancellationToken cancellationToken = default) =>
        device.CheckAsync(nodes, cancellationToken);

    public Task<SystemUuid?> IdentifyAsync(NodeName node, CancellationToken cancellationToken = default) =>
        device.IdentifyAsync(node, cancellationToken);

    Task<string?> IFenceDevice.SwitchProblemAsync(NodeName node, CancellationToken cancellationToken) =>
        device.SwitchProblemAsync(node, cancellationToken);

    public Task WithdrawAsync(NodeName node) => device.WithdrawAsync(node);

    public async Task<PowerReading> StatusAsync(NodeName node, CancellationToken cancellationToken = default)
    {
        var reading = await device.StatusAsync(node, cancellationToken).ConfigureAwait(false);
        return reading.State == PowerState.Off
            && await MismatchAsync(node, cancellationToken).ConfigureAwait(false) is { } mismatch
                ? PowerReading.Unknown(mismatch)
                : reading;
    }

    public Task<FenceOutcome> OffAsync(NodeName node, CancellationToken cancellationToken = default) =>
        SwitchAsync(node, PowerState.Off, device.OffAsync, cancellationToken);

    public Task<FenceOutcome> FenceAsync(Boot boot, CancellationToken cancellationToken = default) =>
        SwitchAsync(boot.Node, PowerState.Off, (_, stop) => device.FenceAsync(boot, stop), cancellationToken);

    public Task<FenceOutcome> OnAsync(NodeName node, CancellationToken cancellationToken = default) =>
        SwitchAsync(node, PowerState.On, device.OnAsync, cancellationToken);

    private async Task<FenceOutcome> SwitchAsync(
        NodeName node, PowerState wanted, Func<NodeName, CancellationToken, Task<FenceOutcome>> sendCommand,
        CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        if (await QuickMismatchAsync(node, cancellationToken).ConfigureAwait(false) is { } before)
            return Failure(before);
        var outcome = await sendCommand(node, cancellationToken).ConfigureAwait(false);
        return outcome.IsVerified && await MismatchAsync(node, cancellationToken).ConfigureAwait(false) is { } after
            ? Failure(after)
            : outcome;

        FenceOutcome Failure(string mismatch) =>
            new(wanted, FenceVerdict.Failed, IsProof: false, mismatch, time.GetElapsedTime(started));
    }

    private async Task<string?> QuickMismatchAsync(NodeName node, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(CommandCheckTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await MismatchAsync(node, either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return owners.Mismatch(node, this);
        }
    }

    private async Task<string?> MismatchAsync(NodeName node, CancellationToken cancellationToken)
    {
        // For a slow device the answer must outlast one more call, or each reading would cost two.
        var isFresh = _identified.TryGetValue(node, out var last) && time.GetElapsedTime(last.At) < IdentityTtl + last.Took;
        var asked = time.GetTimestamp();
        if (!isFresh && await device.IdentifyAsync(node, cancellationToken).ConfigureAwait(false) is { } uuid)
        {
            owners.Note(node, this, uuid);
            _identified[node] = (time.GetTimestamp(), time.GetElapsedTime(asked));
        }

        return owners.Mismatch(node, this);
    }
}
