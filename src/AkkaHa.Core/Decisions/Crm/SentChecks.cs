using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>Which of its guests each LRM was told to look after, and to leave alone (<see cref="HealthDuties"/>). It is told when that changes, and now and then in case it was lost.</summary>
internal sealed class SentChecks
{
    /// <summary>What one LRM is told.</summary>
    public sealed record Duty(Session Session, ImmutableSortedDictionary<ResourceId, HealthCheck> Checks, ImmutableSortedSet<ResourceId> LeftAlone);

    private static readonly TimeSpan Again = TimeSpan.FromSeconds(10);

    private readonly Dictionary<NodeName, (Duty Duty, bool HadAny, TimeSpan At)> _sent = [];
    private ImmutableList<Duty> _duties = [];
    private ClusterState? _lookedAt;

    /// <summary>What is to be told now; it counts as told.</summary>
    public IEnumerable<Duty> Due(ClusterState committed, IReadOnlyDictionary<NodeName, NodeReport> reports, TimeSpan now)
    {
        if (_lookedAt is null || !ReferenceEquals(_lookedAt.Resources, committed.Resources) || !ReferenceEquals(_lookedAt.Nodes, committed.Nodes)
            || _lookedAt.IsArmed != committed.IsArmed)
        {
            var alone = HealthDuties.LeftAlone(committed);
            _duties = [.. HealthDuties.Of(committed).Select(node => new Duty(committed.Nodes[node.Key].Session!.Value, node.Value, alone))];
        }

        _lookedAt = committed;
        foreach (var all in _duties)
        {
            var duty = all.Checks.IsEmpty ? all : all with { Checks = HealthDuties.WithStorage(all.Checks, committed, reports.GetValueOrDefault(all.Session.Node)) };
            var isKnown = _sent.TryGetValue(duty.Session.Node, out var sent) && sent.Duty.Session == duty.Session;
            var hadAny = (isKnown && sent.HadAny) || !duty.Checks.IsEmpty || !duty.LeftAlone.IsEmpty;
            // A node that never had a duty need not be reminded. The word that one has ended may be lost like any other.
            if (isKnown && sent.Duty.Checks.SequenceEqual(duty.Checks) && sent.Duty.LeftAlone.SequenceEqual(duty.LeftAlone) && (!hadAny || now - sent.At < Again))
                continue;
            _sent[duty.Session.Node] = (duty, hadAny, now);
            yield return duty;
        }
    }
}
