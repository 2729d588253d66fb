using AkkaHa.Cluster.Events;
using AkkaHa.Core.Decisions.Guard;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Guard;

/// <summary>Starts the unmanaged guests that the hook has delayed until this boot had the list.</summary>
internal sealed class DelayedStarter(string node, DelayedStarts delayed, IGuardHook hook, Action<RecordEvent> record)
{
    /// <summary>The starts in progress. They can take minutes, which must not hold up the guard's list.</summary>
    public Task Running { get; private set; } = Task.CompletedTask;

    /// <param name="reply">The newest reply with a list.</param>
    /// <param name="stop">Ends the starts. The next daemon continues them.</param>
    public void Poll(GuardReply reply, CancellationToken stop)
    {
        if (Running.IsCompleted)
            Running = StartAllAsync(reply, stop);
    }

    private async Task StartAllAsync(GuardReply reply, CancellationToken stop)
    {
        try
        {
            foreach (var (uuid, name) in delayed.List())
            {
                var outcome = ReturningHosts.IsManaged(reply, uuid)
                    ? "is not started: the cluster manages it, and this definition is an old copy"
                    : await hook.StartDelayedAsync(uuid, stop).ConfigureAwait(false) is { } problem
                    ? $"could not be started: {problem}"
                    : "is started: the cluster does not manage it";
                delayed.Remove(uuid);
                record(new(EventKinds.GuestDefinition, node, $"{name}, delayed at {node}'s boot, {outcome}"));
            }
        }
        catch (IOException)
        {
            // The platform does not answer, which is a problem of its own. The next poll tries again.
        }
    }
}
