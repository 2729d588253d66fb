using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.SelfFence;

namespace AkkaHa.Cluster.Leases;

/// <summary>
/// Renews this boot's lease with the voters (<see cref="LeaseHolder"/>), and runs a fresh round before each guest start
/// (<see cref="LeaseRounds{T}"/>). Expiry is enforced by the process's lease guard, not here.
/// </summary>
internal sealed class LeaseActor : TimedActor
{
    private static readonly TimeSpan RestartAskInterval = TimeSpan.FromMilliseconds(100);

    private sealed record Renew;

    private sealed record RoundOver(long Number);

    private sealed record Held(LeaseGranted Granted, string? Problem);

    private sealed record Waiter(IActorRef Who, FreshLeaseRequest Request);

    private readonly LocalNode _node;
    private readonly LeaseSettings _settings;
    private readonly ILeaseGuard _guard;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private LeaseHolder _holder;
    private LeaseRounds<Waiter> _rounds;
    private bool? _wasHeld;
    private string? _problem;
    private IActorRef? _restarter;

    public LeaseActor(LocalNode node, LeaseSettings settings, ILeaseGuard guard)
    {
        (_node, _settings, _guard) = (node, settings, guard);
        _holder = new LeaseHolder(guard.Boot, settings.NodeTtl);
        _rounds = new LeaseRounds<Waiter>(settings.StartPatience);
        Receive<Renew>(_ =>
        {
            if (!_rounds.IsUnderWay)
                Begin();
            LogLeaseChange();
        });
        Receive<LeaseAnswer>(OnAnswer);
        Receive<RoundOver>(OnRoundOver);
        Receive<FreshLeaseRequest>(OnRequest);
        Receive<Held>(OnHeld);
        Receive<RestartLeaseRequest>(OnRestart);
    }

    protected override void PreStart() =>
        Timers.StartPeriodicTimer("renew", new Renew(), TimeSpan.Zero, _settings.Renew);

    private void Begin()
    {
        (_holder, var request) = _holder.Begin(_node.BootTime());
        _rounds = _rounds.Begin(request.Number);
        foreach (var voter in _holder.Voters(_node.Voters).Where(_node.Nodes.ContainsKey))
            Context.ActorSelection(_node.PathOn(voter, ActorNames.Grants)).Tell(request);
        // A stopping daemon has a few seconds, whatever the round's timeout is.
        var timeout = _restarter is null ? _settings.Patience(_holder.Until - _node.BootTime()) : RestartAskInterval;
        Timers.StartSingleTimer("round", new RoundOver(request.Number), timeout);
    }

    private void OnAnswer(LeaseAnswer answer)
    {
        (_holder, var granted) = _holder.OnAnswer(answer);
        var freeze = _guard.Freeze;
        freeze?.Hear(answer);
        if (granted is null || freeze?.AllowsLease(_holder.Until!.Value, _holder.Configuration!.ClusterId) == false)
            return;
        _guard.HoldAsync(_holder.Until!.Value, _holder.Configuration!).PipeTo(
            Self, Self, problem => new Held(granted, problem),
            cause => new Held(granted, $"{_node.Self}: the lease could not be applied: {cause.Message}"));
        (_rounds, var begins) = _rounds.Grant(granted.Number);
        if (begins)
            Begin();
    }

    private void OnRequest(FreshLeaseRequest request)
    {
        (_rounds, var begins) = _rounds.Ask(new Waiter(Sender, request), _node.BootTime());
        if (begins)
            Begin();
    }

    /// <summary>
    /// Retries until the voters grant the restart lease, which they do only once they know its terms from the node's
    /// next admission.
    /// </summary>
    private void OnRestart(RestartLeaseRequest request)
    {
        _restarter = Sender;
        _holder = _holder with { Restart = request.Terms };
        Timers.StartPeriodicTimer("renew", new Renew(), TimeSpan.Zero, RestartAskInterval);
    }

    private void OnHeld(Held held)
    {
        LogLeaseChange();
        if (held.Problem != _problem && held.Problem is not null)
            _log.Warning("{0}", held.Problem);
        _problem = held.Problem;
        if (_restarter is not null && held.Problem is null && _holder.IsForRestart(held.Granted))
        {
            _restarter.Tell(new RestartLease(held.Granted.Until));
            _restarter = null;
            Timers.StartPeriodicTimer("renew", new Renew(), _settings.Renew);
        }

        (_rounds, var answered) = _rounds.Hold(held.Granted.Number);
        Answer(answered, held.Granted.Promised, held.Problem);
    }

    private void OnRoundOver(RoundOver over)
    {
        (_rounds, var abandoned, var begins) = _rounds.End(over.Number, _node.BootTime());
        Answer(
            abandoned,
            Epoch.None,
            $"{_node.Self} cannot get a lease from a majority of the voters: {_holder.WaitsFor()}.");
        if (begins)
            Begin();
    }

    private static void Answer(ImmutableList<Waiter> waiters, Epoch promised, string? problem)
    {
        foreach (var waiter in waiters)
            waiter.Who.Tell(new FreshLease(waiter.Request.Id, waiter.Request.Token, promised, problem));
    }

    private void LogLeaseChange()
    {
        var isHeld = _holder.IsHeld(_node.BootTime());
        if (isHeld == _wasHeld)
            return;
        if (isHeld)
            _log.Info("{0} holds a lease of {1}", _node.Self, _settings.NodeTtl);
        else
            _log.Warning("{0} holds no lease and cannot start guests: {1}", _node.Self, _holder.WaitsFor());
        _wasHeld = isHeld;
    }
}
