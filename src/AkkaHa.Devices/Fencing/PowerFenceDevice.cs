using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Fencing;

/// <summary>
/// Base class of a fence device that switches power and reads it back. It adds timeouts, retries and verification, and
/// turns exceptions into failures.
/// </summary>
public abstract class PowerFenceDevice(FenceDeviceContext context) : IFenceDevice
{
    /// <inheritdoc />
    public string Name => context.Name;

    /// <inheritdoc />
    public string Kind => context.Type;

    /// <inheritdoc />
    public bool ProvesOff => true;

    /// <inheritdoc />
    public virtual bool ReadsMachine => false;

    /// <inheritdoc />
    public async Task<PowerReading> StatusAsync(NodeName node, CancellationToken cancellationToken = default)
    {
        var state = PowerState.Unknown;
        var failure = await TryAsync(
            node, async stop => state = await ReadPowerAsync(node, stop).ConfigureAwait(false), cancellationToken)
            .ConfigureAwait(false);
        return failure is null
            ? new PowerReading(
                state, $"{node}: the {Kind} device '{Name}' reads {state.ToString().ToLowerInvariant()}.")
            : PowerReading.Unknown(failure);
    }

    /// <inheritdoc />
    public Task<FenceOutcome> OffAsync(NodeName node, CancellationToken cancellationToken = default) =>
        Switch.ToAsync(node, PowerState.Off, cancellationToken);

    /// <inheritdoc />
    public Task<FenceOutcome> OnAsync(NodeName node, CancellationToken cancellationToken = default) =>
        Switch.ToAsync(node, PowerState.On, cancellationToken);

    /// <summary>
    /// Reads the state from the hardware. <see cref="PowerState.Off"/> lets other nodes start the node's guests.
    /// </summary>
    protected abstract Task<PowerState> ReadPowerAsync(NodeName node, CancellationToken cancellationToken);

    /// <summary>Sends the command to switch, and throws if the device does not accept it.</summary>
    protected abstract Task SetPowerAsync(NodeName node, bool on, CancellationToken cancellationToken);

    private PowerSwitch Switch => new(this, context.Timing, context.Time, async (node, wanted, cancellationToken) =>
    {
        var failure = await TryAsync(
            node, stop => SetPowerAsync(node, wanted == PowerState.On, stop), cancellationToken)
            .ConfigureAwait(false);
        return new PowerReply(failure is null, failure ?? "");
    });

    private async Task<string?> TryAsync(NodeName node, Func<CancellationToken, Task> call, CancellationToken stop)
    {
        var limit = context.Timing.CallTimeout;
        using var timeout = new CancellationTokenSource(limit, context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stop);
        var token = either.Token;
        try
        {
            // A subclass may block or ignore its token. Neither may hold up the next fence level.
            await BlockingThreads.RunAsync(() => call(token)).Unwrap().WaitAsync(token).ConfigureAwait(false);
            return null;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            stop.ThrowIfCancellationRequested();
            var cause = timeout.IsCancellationRequested
                ? FormattableString.Invariant($"no answer within {limit.TotalSeconds:0.#} s.")
                : e.Message;
            return $"{node}: the {Kind} device '{Name}' failed: {cause}";
        }
    }
}
