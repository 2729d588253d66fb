using Akka.Actor;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Membership;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Credentials;

/// <summary>
/// Keeps this node's <see cref="AccessList"/> current, and reports its certificate. It polls the CRM, because a node
/// without a vote has no replica, and a replica cannot tell whether it is behind.
/// </summary>
internal sealed class CredentialActor : TimedActor
{
    private sealed record TickDue;

    private sealed record SweepDue;

    private sealed record OwnRead(RecordCertificate? Own);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan IntervalUntilCurrent = TimeSpan.FromMilliseconds(250);

    // The delay before revoked connections are closed. The CRM's reply to the operator follows the revocation, and may
    // need such a connection.
    private static readonly TimeSpan TimeToReply = TimeSpan.FromSeconds(1);

    private readonly LocalNode _node;
    private readonly ICredentialHost _host;
    private readonly AccessList _list;
    private readonly IActorRef _crm;
    private readonly IActorRef _events;
    private MembershipView _view = MembershipView.Empty;
    private (long Generation, long Index)? _version;
    private RecordCertificate? _own;
    private bool _isReading;
    private TimeSpan _answeredAt;

    public CredentialActor(LocalNode node, ICredentialHost host, IActorRef crm, IActorRef membership, IActorRef events)
    {
        (_node, _host, _list, _crm, _events) = (node, host, host.List, crm, events);
        membership.Tell(WatchMembership.Instance, Self);
        Receive<TickDue>(_ => OnTick());
        Receive<SweepDue>(_ => _list.Sweep());
        Receive<MembershipView>(OnMembership);
        Receive<CertificateInstalled>(_ => ReadOwn());
        Receive<OwnRead>(OnOwnRead);
        Receive<CredentialUpdate>(OnUpdate);
    }

    private bool IsSweepDeferred => Timers.IsTimerActive(nameof(SweepDue));

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(CertificateInstalled));
        Self.Tell(new TickDue());
    }

    private void OnTick()
    {
        var awaitsElection = _list.Standing == ListStanding.Current
            && AccessConfirmation.OutlastsElection(_view.Reachable, _node.Voters, Now - _answeredAt);
        if (awaitsElection)
            _list.Confirm(_list.Timestamp());
        if (!IsSweepDeferred)
            _list.Sweep();
        ReadOwn();
        Poll();
        var isWaitingForCrm = _list.Standing != ListStanding.Current && !_view.Members.IsEmpty;
        Timers.StartSingleTimer("tick", new TickDue(), isWaitingForCrm ? IntervalUntilCurrent : Interval);
    }

    private void OnMembership(MembershipView view)
    {
        _view = view;
        if (_list.Standing != ListStanding.Current)
            OnTick();
    }

    private void OnOwnRead(OwnRead read)
    {
        (var before, _own, _isReading) = (_own, read.Own, false);
        if (_own != before)
            Poll();
    }

    private void OnUpdate(CredentialUpdate update)
    {
        // The message of an earlier CRM can arrive late.
        if (_version?.CompareTo((update.Generation, update.Index)) > 0)
            return;
        _version = (update.Generation, update.Index);
        if (update.Book is { } book)
            Take(book);
        if (update.AskedAt is not { } asked)
            return;
        _list.Confirm(asked);
        _answeredAt = Now;
    }

    private void Take(CredentialBook book)
    {
        var before = _list.Book;
        _list.Take(book);
        if (!IsSweepDeferred)
            Timers.StartSingleTimer(nameof(SweepDue), new SweepDue(), TimeToReply);
        if (book.ChangedIndex != 0 || before.ChangedIndex != 0)
            _ = _host.SaveAsync();
        if (book.RevocationsLostSince(before).ToList() is [_, ..] lost)
        {
            _events.Tell(new RecordEvent(
                EventKinds.Incident,
                _node.Self.Value,
                $"the state log is older than the revocations that {_node.Self} knew. "
                + $"Valid again, until you revoke them: {string.Join("; ", lost)}"));
        }
    }

    private void ReadOwn()
    {
        if (_isReading)
            return;
        _isReading = true;
        _host.ReadOwnAsync().PipeTo(Self, Self, own => new OwnRead(own), _ => new OwnRead(null));
    }

    // The stored book may be from before a restore, so the first poll asks for the whole one.
    private void Poll()
    {
        if (!_view.Members.IsEmpty)
            _crm.Tell(new CredentialPoll(_version is null ? null : _list.Book.ChangedIndex, _list.Timestamp(), _own));
    }
}
