using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Fencing;

/// <summary>A device's reply to a power command.</summary>
/// <param name="IsAccepted">Whether it accepted the command.</param>
/// <param name="Detail">Its reply, or why the call failed: a sentence that names the device and what to check.</param>
/// <param name="IsBroken">Whether the device's tool itself does not work, so that its readings are not trusted.</param>
/// <param name="IsUnchanged">Whether it reports that the node was already in the wanted state.</param>
internal sealed record PowerReply(bool IsAccepted, string Detail, bool IsBroken = false, bool IsUnchanged = false);

/// <summary>
/// Sends a power command, and trusts only the state that is read back. A BMC that answers OK but stays on has failed.
/// One whose answer was lost but that reads off has succeeded.
/// </summary>
internal sealed class PowerSwitch(
    IFenceDevice device,
    FenceTiming timing,
    TimeProvider time,
    Func<NodeName, PowerState, CancellationToken, Task<PowerReply>> sendCommand)
{
    /// <summary>After a restart, a BMC reads off for some seconds, regardless of its host's state.</summary>
    public static readonly TimeSpan Settling = HostAnswers.BmcSettling;

    private static readonly TimeSpan SettlingPause = TimeSpan.FromSeconds(2);

    public async Task<FenceOutcome> ToAsync(NodeName node, PowerState wanted, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        if (wanted == PowerState.Off)
            await timing.WaitAsync(time, cancellationToken).ConfigureAwait(false);
        var answer = await SendCommandAsync(node, wanted, started, cancellationToken).ConfigureAwait(false);
        if (answer.IsBroken)
            return new FenceOutcome(wanted, FenceVerdict.Failed, false, answer.Detail, time.GetElapsedTime(started));
        if (answer.IsUnchanged && wanted == PowerState.Off)
            answer = await AwaitSettlingAsync(node, answer, started, cancellationToken).ConfigureAwait(false);
        var reading = await device.StatusAsync(node, cancellationToken).ConfigureAwait(false);
        // The device has not confirmed the command, and the cause of that failure may also falsify the reading.
        if (!answer.IsAccepted && wanted == PowerState.Off && reading.State == PowerState.Off)
        {
            answer = await AwaitSettlingAsync(node, answer, started, cancellationToken).ConfigureAwait(false);
            reading = await device.StatusAsync(node, cancellationToken).ConfigureAwait(false);
        }

        while (answer.IsAccepted && reading.State != wanted && Left(started) > timing.PollInterval)
        {
            await Task.Delay(timing.PollInterval, time, cancellationToken).ConfigureAwait(false);
            var next = await device.StatusAsync(node, cancellationToken).ConfigureAwait(false);
            // A failed reading, such as one cut short by the deadline, must not hide an earlier wrong state.
            reading = next.State == PowerState.Unknown && reading.State != PowerState.Unknown ? reading : next;
        }
        var elapsed = time.GetElapsedTime(started);
        var action = wanted == PowerState.Off ? "off" : "on";
        if (reading.State == wanted)
        {
            return new FenceOutcome(wanted, FenceVerdict.Verified, wanted == PowerState.Off && device.ProvesOff,
                $"{node} is {action}, read back from {device.Kind} device '{device.Name}'.", elapsed);
        }
        var detail = (answer.IsAccepted, reading.State) switch
        {
            (false, _) => answer.Detail,
            (true, PowerState.Unknown) =>
                $"{node}: the {device.Kind} device '{device.Name}' accepted the command '{action}', "
                + "but its state could not be read back "
                + FormattableString.Invariant($"within {elapsed.TotalSeconds:0.0} s: ") + reading.Detail,
            _ =>
                $"{node}: the {device.Kind} device '{device.Name}' accepted the command '{action}', "
                + $"but still reports {reading.State.ToString().ToLowerInvariant()} "
                + FormattableString.Invariant(
                    $"after {elapsed.TotalSeconds:0.0} s. Check the device; it is unreliable."),
        };
        return new FenceOutcome(wanted, FenceVerdict.Failed, false, detail, elapsed) { IsOn = reading.State == PowerState.On };
    }

    /// <summary>
    /// Polls a node that reads off although the device did not report switching it. Powers it off if it reads on after
    /// all.
    /// </summary>
    private async Task<PowerReply> AwaitSettlingAsync(NodeName node, PowerReply answer, long started, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        while (time.GetElapsedTime(began) < Settling)
        {
            await Task.Delay(SettlingPause, time, cancellationToken).ConfigureAwait(false);
            if ((await device.StatusAsync(node, cancellationToken).ConfigureAwait(false)).State == PowerState.On)
                return await SendCommandAsync(node, PowerState.Off, started, cancellationToken).ConfigureAwait(false);
        }

        return answer;
    }

    private async Task<PowerReply> SendCommandAsync(NodeName node, PowerState wanted, long started, CancellationToken cancellationToken)
    {
        var answer = await sendCommand(node, wanted, cancellationToken).ConfigureAwait(false);
        for (var retry = 0; retry < timing.Retries && !answer.IsAccepted && Left(started) > timing.PollInterval; retry++)
        {
            await Task.Delay(timing.PollInterval, time, cancellationToken).ConfigureAwait(false);
            answer = await sendCommand(node, wanted, cancellationToken).ConfigureAwait(false);
        }
        return answer;
    }

    private TimeSpan Left(long started) => timing.Deadline - time.GetElapsedTime(started);
}
