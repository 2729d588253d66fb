using System.Collections.Concurrent;
using AkkaHa.Core.Decisions.Guard;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Guard;

/// <summary>Answers the hook's requests for permits. It never calls the hypervisor, which waits for the hook.</summary>
/// <param name="vmHost">The node's guests.</param>
/// <param name="askCrm">Asks the CRM; returns null on a timeout.</param>
/// <param name="isOnCeph">Whether a guest writes an RBD image, so that Ceph may have fenced it.</param>
/// <param name="time">The clock.</param>
internal sealed class PermitBroker(
    VmHost vmHost, Func<object, Task<object?>> askCrm, Predicate<ResourceId> isOnCeph, TimeProvider time)
{
    public const string NoQuorum = "This node has no quorum or cannot reach the cluster manager. See: akkaha status";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(200);

    private readonly ConcurrentDictionary<ResourceId, long> _exitedWithoutLease = new();

    /// <summary>Remembers a guest that exited while the node was cut off: the cluster still places it here.</summary>
    public void NoteExit(GuestExit exit)
    {
        if (exit.Id is not { } id)
            return;
        if (exit.Reason is GuestExitReason.Crashed or GuestExitReason.GuestShutdown && !vmHost.IsGateOpen)
            _exitedWithoutLease[id] = time.GetTimestamp();
        else
            _exitedWithoutLease.TryRemove(id, out _);
    }

    /// <summary>Returns why the start is refused, or null if it is permitted.</summary>
    public async Task<string?> DecideAsync(PermitRequest request, CancellationToken stop)
    {
        var began = time.GetTimestamp();
        // The daemon's own starts are committed already, and must not depend on a reachable CRM.
        var needsCrm = request.IsMigration || request.HasStaleMemory || !request.UnlistedDisks.IsEmpty;
        while (needsCrm || !vmHost.IsSpawning(request.Id))
        {
            var answer = await askCrm(request with { Waited = time.GetElapsedTime(began) }).ConfigureAwait(false);
            if (answer is CommandRefused { IsInputWrong: true } final)
                return final.Reason;
            if (answer is CommandAccepted ? vmHost.IsGateOpen : IsRestartWithoutQuorum(request))
                return null;
            if (time.GetElapsedTime(began) >= Timeout)
                return (answer as CommandRefused)?.Reason ?? NoQuorum;
            await Task.Delay(RetryInterval, time, stop).ConfigureAwait(false);
        }

        return null;
    }

    // Reverting to a snapshot stops the guest first, and refusing the restart would cause an outage. But a guest that
    // Ceph has fenced runs elsewhere while this node is alive, and a new process would not be blocklisted.
    private bool IsRestartWithoutQuorum(PermitRequest request) =>
        request is { IsMigration: false, HasStaleMemory: false, UnlistedDisks.IsEmpty: true }
        && vmHost.HasLapsedLease && !isOnCeph(request.Id)
        && (vmHost.IsReverting(request.Id) || HasJustExited(request.Id));

    private bool HasJustExited(ResourceId id) =>
        _exitedWithoutLease.TryGetValue(id, out var exitedAt) && time.GetElapsedTime(exitedAt) < Timeout;
}
