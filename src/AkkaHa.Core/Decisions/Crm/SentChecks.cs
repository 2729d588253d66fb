using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>
/// Tracks the <see cref="HealthDuties"/> sent to each LRM. They are sent on a change, and periodically in case of loss.
/// </summary>
internal sealed class SentChecks
{
    public sealed record Duty(
        Session Session, ImmutableSortedDictionary<ResourceId, HealthCheck> Checks,
        ImmutableSortedSet<ResourceId> LeftAlone);

    private static readonly TimeSpan RepeatInterval = TimeSpan.FromSeconds(10);

    private readonly Dictionary<NodeName, (Duty Duty, bool HadAny, TimeSpan At)> _sent = [];
    private ImmutableList<Duty> _duties = [];
    private ClusterState? _computedFor;

    /// <summary>The duties to send now. They are recorded as sent.</summary>
    public IEnumerable<Duty> Due(ClusterState committed, IReadOnlyDictionary<NodeName, NodeReport> reports, TimeSpan now)
    {
        if (_computedFor is null || !ReferenceEquals(_computedFor.Resources, committed.Resources)
            || !ReferenceEquals(_computedFor.Nodes, committed.Nodes) || _computedFor.IsArmed != committed.IsArmed
            || !ReferenceEquals(_computedFor.Shutdown, committed.Shutdown))
        {
            var alone = HealthDuties.LeftAlone(committed);
            _duties = [.. HealthDuties.Of(committed)
                .Select(node => new Duty(committed.Nodes[node.Key].Session!.Value, node.Value, alone))];
        }

        _computedFor = committed;
        foreach (var all in _duties)
        {
            var duty = all.Checks.IsEmpty ? all : all with
            {
                Checks = HealthDuties.WithStorage(all.Checks, committed, reports.GetValueOrDefault(all.Session.Node)),
            };
            var isKnown = _sent.TryGetValue(duty.Session.Node, out var sent) && sent.Duty.Session == duty.Session;
            var hadAny = (isKnown && sent.HadAny) || !duty.Checks.IsEmpty || !duty.LeftAlone.IsEmpty;
            var isUnchanged = isKnown
                && sent.Duty.Checks.SequenceEqual(duty.Checks) && sent.Duty.LeftAlone.SequenceEqual(duty.LeftAlone);
            // Only a node that never had a duty needs no repeat: the message that ends a duty can be lost too.
            if (isUnchanged && (!hadAny || now - sent.At < RepeatInterval))
                continue;
            _sent[duty.Session.Node] = (duty, hadAny, now);
            yield return duty;
        }
    }
}
