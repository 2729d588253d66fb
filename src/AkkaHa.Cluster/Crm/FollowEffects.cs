using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster.Lrm;
using AkkaHa.Cluster.Storage;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Following;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>
/// Follows a platform's HA configuration, serves its queue, publishes the status there, and writes operators' commands
/// to it. One call to the platform is under way at a time, so no reading can be older than a command that was written.
/// Nothing else in the CRM waits for these calls.
/// </summary>
internal sealed class FollowEffects(
    CrmContext crm, CrmLog log, CrmObserver observer, IPlatformHa platform, NodeStorages storages, Action onProposed)
{
    public sealed record PollDue;

    public abstract record Result : INoSerializationVerificationNeeded;

    private sealed record Read(HaConfig? Config) : Result;

    private sealed record Taken(QueueStep? Step) : Result;

    private sealed record Written(Held Command, string? Error) : Result;

    private sealed record Published : Result;

    private sealed record Failed(string Error) : Result;

    /// <summary>An operator's command that is valid, and is proposed once the platform's files agree with it.</summary>
    private sealed record Held(ImmutableArray<LogCommand> Commands, IActorRef Asker, Action Propose);

    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan ConversionRetry = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan DroppedShownFor = TimeSpan.FromMinutes(10);

    // Proxmox's tools hold its lock for an instant.
    private static readonly TimeSpan LockTimeout = TimeSpan.FromSeconds(5);

    private readonly Queue<Held> _held = [];
    private readonly Dictionary<string, TimeSpan> _dropped = [];
    private (HaConfig Config, ClusterState State)? _planned;
    private ImmutableList<Problem> _unfollowed = [];
    private Held? _writing;
    private string? _failure;
    private bool? _isManager;
    private bool _isBusy;
    private TimeSpan _convertAt;
    private TimeSpan? _lockedSince;
    private TimeSpan? _unreadSince;
    private HaScheduling? _scheduling;
    private (ManagerSettings Own, HaScheduling Scheduling, ManagerSettings Result)? _settings;

    /// <summary>Takes each request that is dropped. The platform has told its sender that all is well.</summary>
    public Action<Intervention>? OnDropped { get; init; }

    /// <summary>The guests that would stay down if their host failed.</summary>
    public Func<ImmutableSortedSet<ResourceId>> Unprotected { get; init; } = () => [];

    public IEnumerable<Problem> Problems
    {
        get
        {
            if (_isManager == false)
                return Follower.NotSwitched(log.Committed) is { } pending ? [pending] : [];
            var failure = _failure ?? (crm.Now - _lockedSince > LockTimeout ? "the lock domain-ha stays taken" : null);
            var texts = _dropped.Where(dropped => crm.Now - dropped.Value < DroppedShownFor).Select(each => each.Key);
            if (failure is not null && log.Committed.Followed is not null)
                texts = texts.Prepend($"Proxmox's HA settings and requests are not followed. {Unusable(failure)}");
            return _unfollowed.Concat(texts.Select(text => Follower.NotFollowed(Problem.WholeCluster, text)));
        }
    }

    /// <summary>The node's settings, with the platform's options for placement in the place of its own.</summary>
    public ManagerSettings Over(ManagerSettings own)
    {
        if (_scheduling is not { } scheduling)
            return own;
        if (_settings is not { } last || !ReferenceEquals(last.Own, own) || last.Scheduling != scheduling)
            _settings = last = (own, scheduling, own with { Placement = scheduling.Over(own.Placement) });
        return last.Result;
    }

    /// <summary>Returns false if the command does not concern the platform, and can be proposed at once.</summary>
    public bool TryHold(ImmutableArray<LogCommand> commands, IActorRef asker, Action propose)
    {
        // A node's removal of a destroyed guest is not written to the platform's files: the entry with that id may
        // belong to a new guest by now.
        if ((log.Projected.Followed is null && _isManager != true) || commands[^1] is RemoveResource { OptsOut: false })
            return false;
        var (before, after) = (log.Projected, commands.Aggregate(log.Projected, WhatIf.Apply));
        if (HaExport.Refusal(_planned?.Config, before, after) is { } refusal)
        {
            asker.Tell(new CommandRefused(refusal) { IsInputWrong = true });
            return true;
        }

        if (!HaExport.MayConcern(before, after))
            return false;
        _held.Enqueue(new(commands, asker, propose));
        Poll();
        return true;
    }

    public void OnPollDue()
    {
        foreach (var held in _held.Append(_writing).OfType<Held>())
            held.Asker.Tell(CommandPending.Instance);
        if (log.HasAuthority
            && CrmHandOver.IsDue(crm.Node.Self, log.Projected, observer.Observed, crm.Now - _unreadSince))
        {
            _unreadSince = null;
            log.Resign("this CRM cannot use /etc/pve, and other nodes can");
        }

        Poll();
    }

    public void OnResult(Result result)
    {
        _isBusy = false;
        switch (result)
        {
            case Read read:
                _unreadSince = null;
                OnRead(read.Config);
                break;
            case Taken taken:
                OnTaken(taken.Step);
                break;
            case Written written:
                OnWritten(written);
                break;
            case Failed failed:
                (_failure, _unreadSince) = (failed.Error, _unreadSince ?? crm.Now);
                RefuseHeld(
                    new($"Nothing was changed, because Proxmox's files have this setting. {Unusable(_failure)}"));
                break;
            default:
                _failure = null;
                if (_held.Count > 0)
                    Poll();
                break;
        }
    }

    private string Unusable(string cause) =>
        $"{crm.Node.Self}, which is the CRM, cannot use /etc/pve: {cause.TrimEnd('.')}. If only other nodes have "
        + "corosync's quorum, the CRM moves to one of them.";

    private void Poll()
    {
        if (!log.HasAuthority)
            RefuseHeld(CrmLog.NoCrm);
        else if (!_isBusy && log.Projected.FeatureLevel >= FeatureLevel.Release06)
            Call(async () => new Read(await platform.ReadAsync().ConfigureAwait(false)));
    }

    private void OnRead(HaConfig? config)
    {
        if (!log.HasAuthority)
            return;
        (_isManager, _scheduling) = (config is not null, config?.Scheduling);
        if (config is null)
        {
            StandDown();
            return;
        }

        Follow(config);
        if (!log.HasAuthority)
            return;
        var seen = observer.Current();
        var status = HaStatus.Of(crm.Node.Self, log.Committed, config, seen).Naming(Unprotected());
        var step = HaQueue.Due(log.Projected, config, seen.Clock);
        _lockedSince = step.IsEmpty ? null : _lockedSince;
        if (_lockedSince is null && !step.IsEmpty)
            Take(step, status: null);
        else if (_held.TryDequeue(out var held))
            Write(held, config, status);
        else if (!step.IsEmpty)
            Take(step, status);
        else
            Publish(config, status);
    }

    private void StandDown()
    {
        (_failure, _planned, _unfollowed) = (null, null, []);
        if (log.Projected.Followed is not null)
            log.Offer([new NoteFollowed(null)]);
        while (_held.TryDequeue(out var held))
            held.Propose();
    }

    private void Follow(HaConfig config)
    {
        if (_planned is { } last && ReferenceEquals(last.Config, config) && ReferenceEquals(last.State, log.Projected))
            return;
        _planned = (config, log.Projected);
        var plan = Follower.Plan(
            log.Projected, config, observer.Current(), crm.Settings,
            guest => FoundGuests.OnSharedStorages(guest, storages.Definitions));
        _unfollowed = plan.Problems;
        Propose(plan.Batches);
    }

    private void Take(QueueStep step, HaStatus? status) => Call(async () =>
    {
        if (status is not null)
            await platform.PublishAsync(status).ConfigureAwait(false);
        return new Taken(await platform.TakeAsync(step).ConfigureAwait(false) ? step : null);
    });

    private void OnTaken(QueueStep? step)
    {
        (_failure, _lockedSince) = (null, step is null ? _lockedSince ?? crm.Now : null);
        if (step is null || !log.IsLeading)
            return;
        var proposals = new Proposals(log.Projected, observer.Current(), crm.Settings);
        foreach (var old in _dropped.Where(each => crm.Now - each.Value >= DroppedShownFor).ToList())
            _dropped.Remove(old.Key);
        foreach (var (request, text, isProblem) in HaQueue.CarryOut(proposals, step.Taken))
        {
            var guest = (request as HaRequest.OfGuest)?.Id;
            var kind = request is HaRequest.Move ? EventKinds.ResourceMoveFailed : EventKinds.OperatorCommand;
            crm.Record(kind, guest?.ToString() ?? Problem.WholeCluster, text, log.Epoch);
            var node = (request as HaRequest.Maintenance)?.Node ?? crm.Node.Self;
            OnDropped?.Invoke(new(InterventionKind.Request, guest, node, text) { IsFailure = true });
            if (isProblem)
                _dropped[text] = crm.Now;
        }

        Propose(proposals.Batches);
    }

    private void Write(Held held, HaConfig config, HaStatus status)
    {
        var wanted = HaExport.Of(config, log.Projected, held.Commands.Aggregate(log.Projected, WhatIf.Apply));
        _writing = held;
        Call(
            async () =>
            {
                await platform.PublishAsync(status.WithoutErrors()).ConfigureAwait(false);
                await platform.WriteAsync(config, wanted).ConfigureAwait(false);
                return new Written(held, null);
            },
            error => new Written(held, error));
    }

    private void OnWritten(Written written)
    {
        _writing = null;
        if (written.Error is { } error)
            written.Command.Asker.Tell(new CommandRefused(error));
        else if (log.HasAuthority)
            written.Command.Propose();
        else
            written.Command.Asker.Tell(
                new CommandRefused("Proxmox has the change, and the next CRM follows it.") { MayBeCommitted = true });
        Poll();
    }

    private void Publish(HaConfig config, HaStatus status)
    {
        var converts = crm.Now >= _convertAt && Follower.MayConvertGroups(log.Committed, config);
        if (converts)
            _convertAt = crm.Now + ConversionRetry;
        Call(async () =>
        {
            await platform.PublishAsync(status).ConfigureAwait(false);
            if (converts)
                await platform.ConvertGroupsAsync().ConfigureAwait(false);
            return new Published();
        });
    }

    private void Propose(IReadOnlyList<ImmutableArray<LogCommand>> batches)
    {
        if (batches.Count == 0)
            return;
        var before = log.Projected;
        foreach (var batch in batches.TakeWhile(_ => log.IsLeading))
        {
            if (batch is [NoteFollowed])
                log.Offer(batch);
            else
                log.Offer(batch, ActorRefs.Nobody, $"ha-manager@{crm.Node.Self}");
        }

        observer.Observed = observer.Observed.WithArming(before, log.Leader is null ? null : log.Projected, crm.Now);
        onProposed();
    }

    private void RefuseHeld(CommandRefused refusal)
    {
        while (_held.TryDequeue(out var held))
            held.Asker.Tell(refusal);
    }

    private void Call(Func<Task<Result>> call, Func<string, Result>? failed = null)
    {
        _isBusy = true;
        failed ??= error => new Failed(error);
        call()
            .PipeTo(crm.Self, crm.Self, failure: e => failed(((e as AggregateException)?.InnerException ?? e).Message));
    }
}
