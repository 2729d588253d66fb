using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster;

/// <summary>
/// Sends a query to the same actor on every member, and passes on the replies once all have arrived or the timeout
/// expires. Each member replies once.
/// </summary>
internal sealed class MemberInquiry<TAnswer> : ReceiveActor
{
    private readonly LocalNode _node;
    private readonly ImmutableList<NodeName> _members;
    private readonly string _actor;
    private readonly object _question;
    private readonly Action<ImmutableList<TAnswer>> _end;
    private ImmutableList<TAnswer> _answers = [];

    public MemberInquiry(
        LocalNode node, IEnumerable<NodeName> members, string actor, object question,
        Action<ImmutableList<TAnswer>> end)
    {
        _node = node;
        _members = [.. members.Where(node.Nodes.ContainsKey)];
        _actor = actor;
        _question = question;
        _end = end;
        Receive<TAnswer>(answer =>
        {
            _answers = _answers.Add(answer);
            if (_answers.Count == _members.Count)
                End();
        });
        Receive<ReceiveTimeout>(_ => End());
    }

    protected override void PreStart()
    {
        var asksDrivers = _question is OwnGuestsRequest or ReadinessRequest;
        Context.SetReceiveTimeout(asksDrivers ? FoundGuestsRequest.DriverTimeout : _node.Times.StatusTimeout);
        foreach (var member in _members)
            Context.ActorSelection(_node.PathOn(member, _actor)).Tell(_question);
    }

    private void End()
    {
        _end(_answers);
        Context.Stop(Self);
    }
}
