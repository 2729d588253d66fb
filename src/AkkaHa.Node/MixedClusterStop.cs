using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node;

/// <summary>
/// The orderly stop during an upgrade. A CRM of 0.5.0 fences every absent node of an armed cluster, so the daemon
/// disarms the whole cluster, and its successor arms it again.
/// </summary>
/// <param name="node">This node.</param>
/// <param name="file">Keeps the log index of the disarming.</param>
/// <param name="leaseFreeSince">The disarming that this boot follows.</param>
/// <param name="time">Timers.</param>
internal sealed class MixedClusterStop(NodeName node, string file, Func<long?> leaseFreeSince, TimeProvider time)
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan NoticeInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>Disarms the cluster, and waits until this boot has followed.</summary>
    public async Task DisarmAsync(Func<object, TimeSpan, Task<object>> ask)
    {
        var disarm = Order(armed: false, $"the daemon on {node} is stopped during an upgrade");
        if (await TryAsync(ask, disarm).ConfigureAwait(false) is not CommandAccepted accepted)
            return;
        await HintFile.WriteAsync(file, accepted.Index.ToString(CultureInfo.InvariantCulture)).ConfigureAwait(false);
        var began = time.GetTimestamp();
        while (leaseFreeSince() is null && time.GetElapsedTime(began) < AnswerTimeout)
            await Task.Delay(NoticeInterval, time).ConfigureAwait(false);
    }

    /// <summary>Arms a cluster that an earlier daemon has disarmed, once no other daemon is missing.</summary>
    public async Task ArmAsync(Func<object, TimeSpan, Task<object>> ask, CancellationToken stop)
    {
        if (!long.TryParse(HintFile.Read(file), NumberStyles.None, CultureInfo.InvariantCulture, out var index))
            return;
        while (!await IsSettledAsync(ask, index).ConfigureAwait(false))
            await Task.Delay(PollInterval, time, stop).ConfigureAwait(false);
        await HintFile.WriteAsync(file, "").ConfigureAwait(false);
    }

    private async Task<bool> IsSettledAsync(Func<object, TimeSpan, Task<object>> ask, long index)
    {
        var answer = await TryAsync(ask, StatusRequest.Instance).ConfigureAwait(false);
        if (answer is not StatusReply { IsStale: false } status)
            return false;
        var isOperators = leaseFreeSince() is { } since && since != index;
        if (isOperators || !ProblemList.Of(status).Exists(problem => problem.Kind == ProblemKinds.Disarmed))
            return true;
        var wouldFence = status.Nodes.Exists(
            other => other is { IsMember: false, Boot.Length: > 0, Condition: not ("offline" or "lost" or "arbiter") });
        return !wouldFence && leaseFreeSince() == index
            && await TryAsync(ask, Order(armed: true, "")).ConfigureAwait(false) is CommandAccepted;
    }

    private Submit Order(bool armed, string why) => new(new SetArmed(armed, why)) { By = $"systemd@{node}" };

    private static async Task<object?> TryAsync(Func<object, TimeSpan, Task<object>> ask, object request)
    {
        try
        {
            return await ask(request, AnswerTimeout).ConfigureAwait(false);
        }
        catch (Exception e) when (e is TimeoutException or Akka.Actor.AskTimeoutException)
        {
            return null;
        }
    }
}
