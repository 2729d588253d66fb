using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Lrm;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Node;
using AkkaHa.Core.State;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Drivers;

/// <summary>Carries out this node's <see cref="DefinitionDuty"/> for one guest, a step at a time.</summary>
internal sealed class GuestSync(DriverContext node, IDefinitionStore store)
{
    // A guest can write its own firmware state, and must not be able to flood the log that way.
    private const double UpdateBurst = 120;

    private static readonly TimeSpan _updateInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan _commitTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan _retry = TimeSpan.FromSeconds(1);

    private readonly RepeatPause _commands = new(TimeSpan.FromSeconds(10));

    // A CRM of an earlier version accepts an update, and drops the fields that it does not know.
    private readonly RepeatPause _updates = new(TimeSpan.FromMinutes(10));

    private Task _step = Task.CompletedTask;
    private double _updatesLeft = UpdateBurst;
    private long _refilledAt = node.Time.GetTimestamp();

    public bool IsBusy => !_step.IsCompleted;

    public Problem? Problem { get; private set; }

    private TimeSpan Now => node.Time.GetElapsedTime(0);

    /// <summary>Starts a step. If the record is stale, it only checks for changes to warn about.</summary>
    public void Step(ResourceRecord guest, bool isFresh, bool needsReview, CancellationToken stop) =>
        _step = RunAsync(guest, isFresh, needsReview, stop);

    private async Task RunAsync(ResourceRecord guest, bool isFresh, bool needsReview, CancellationToken stop)
    {
        var duty = DefinitionDuties.Of(guest, node.Self);
        var mayChange = isFresh && node.IsArmed();
        string? problem = null;
        if (mayChange && store is ISharedDefinitions shared)
            await TryAsync("changes cannot be tracked", () => ObserveAsync(shared, guest, stop)).ConfigureAwait(false);
        if (mayChange && duty == DefinitionDuty.Keep)
            await TryAsync("it cannot be defined", () => store.DefineAsync(guest.Definition, stop))
                .ConfigureAwait(false);
        if ((store as IDefinitionRollback)?.TakeNotice(guest.Definition.Uuid) is { } notice)
            node.Record(new RecordEvent(EventKinds.GuestDefinition, guest.Id.ToString(), notice));
        if ((store as ISharedDefinitions)?.TakeLoss(guest.Id) is { } loss)
            node.Record(new RecordEvent(EventKinds.ReplicaUsed, guest.Id.ToString(), loss));
        if (mayChange && duty == DefinitionDuty.Drop)
            await TryAsync("a stale definition may be left", () => DropAsync(guest, stop)).ConfigureAwait(false);
        if (duty is DefinitionDuty.Keep or DefinitionDuty.Follow)
            await TryAsync("changes are not replicated", () => FollowAsync(guest, isFresh, stop)).ConfigureAwait(false);
        if (isFresh && needsReview && store is IDefinitionReview review)
            await TryAsync("it cannot be checked", () => ReviewAsync(review, guest, stop)).ConfigureAwait(false);

        // A stale definition does not keep the guest from failing over.
        var kind = duty == DefinitionDuty.Drop ? ProblemKinds.Other : ProblemKinds.NoFailover;
        Problem = problem is null ? null : new(kind, $"{guest.Id}", problem) { Node = node.Self };
        if (problem is not null)
            await Task.Delay(_retry, node.Time, stop).ConfigureAwait(false);

        async Task TryAsync(string consequence, Func<Task> work)
        {
            try
            {
                await work().ConfigureAwait(false);
            }
            catch (Exception e) when (e is not OutOfMemoryException && !stop.IsCancellationRequested)
            {
                problem = $"{guest.Id} ({guest.Definition.Name}) on {node.Self}: {consequence}: {e.Message}";
            }
        }
    }

    private async Task ObserveAsync(ISharedDefinitions shared, ResourceRecord guest, CancellationToken stop)
    {
        if (await shared.ObserveAsync(guest.Id, guest.Requested, stop).ConfigureAwait(false) is not { } status)
            return;
        if (PlatformChanges.Follow(guest, node.Self, status) is not { } command)
        {
            if (PlatformChanges.IsAwaited(guest, node.Self))
                await shared.FetchAsync(guest.Id, stop).ConfigureAwait(false);
            return;
        }

        if (_commands.Holds(command, Now) || !await shared.IsCurrentAsync(guest.Id, status, stop).ConfigureAwait(false))
            return;
        var submit = new Submit(command) { By = $"{guest.Definition.Driver!.Name}@{node.Self}", SkipsAdmission = true };
        if (await node.Ask(submit, _commitTimeout, stop).ConfigureAwait(false) is CommandRefused refused)
            throw new IOException(refused.Reason);
        _commands.Note(command, Now);
    }

    private async Task DropAsync(ResourceRecord guest, CancellationToken stop)
    {
        if (await store.UndefineAsync(guest.Definition, stop).ConfigureAwait(false) is { } done)
            node.Record(new RecordEvent(EventKinds.GuestDefinition, guest.Id.ToString(), done));
    }

    // Only a node that could run the guest commits its judgement, so two survivors never contradict each other.
    private async Task ReviewAsync(IDefinitionReview review, ResourceRecord guest, CancellationToken stop)
    {
        if (await review.ReviewAsync(guest.Definition).ConfigureAwait(false) is { } read
            && FoundGuests.OnSharedStorages(read, node.Storages) is { Driver.BoundBecause: null } freed
            && DefinitionDuties.Update(guest, freed) is { } update)
        {
            // A refusal means that another survivor was first.
            var submit = new Submit(update) { By = $"{read.Driver!.Name}@{node.Self}", SkipsAdmission = true };
            await node.Ask(submit, _commitTimeout, stop).ConfigureAwait(false);
        }

        await Task.Delay(_retry, node.Time, stop).ConfigureAwait(false);
    }

    private async Task FollowAsync(ResourceRecord guest, bool isFresh, CancellationToken stop)
    {
        var isStopped = guest.Requested == RequestedState.Stopped;
        if (await store.ReadAsync(guest.Definition, isStopped, stop).ConfigureAwait(false) is not { } read
            || DefinitionDuties.Update(guest, FoundGuests.OnSharedStorages(read, node.Storages)) is not { } update)
            return;
        var sent = update.Definition.Driver!;
        var committed = sent with { Revision = guest.Definition.Driver!.Revision };
        if (_updates.Holds(committed, Now) && update.Definition.HasHardwareOf(guest.Definition))
            return;
        if (!isFresh)
            throw new IOException("no CRM answers");
        var refill = node.Time.GetElapsedTime(_refilledAt) / _updateInterval;
        (_updatesLeft, _refilledAt) = (Math.Min(UpdateBurst, _updatesLeft + refill), node.Time.GetTimestamp());
        // A change of disks bypasses the rate limit: a failover needs it, and the guest cannot cause it.
        if (_updatesLeft < 1 && update.Definition.Disks.SequenceEqual(guest.Definition.Disks))
            throw new IOException("it changes too often, so updates are delayed");
        var submit = new Submit(update) { By = $"{read.Driver!.Name}@{node.Self}", SkipsAdmission = true };
        if (await node.Ask(submit, _commitTimeout, stop).ConfigureAwait(false) is CommandRefused refused)
            throw new IOException(refused.Reason);
        _updates.Note(sent, Now);
        _updatesLeft--;
    }
}
