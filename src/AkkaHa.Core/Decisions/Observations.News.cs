using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions;

/// <content>What the news that a CRM gets make of what it sees.</content>
public sealed partial record Observations
{
    // The number of each node's newest report, also of one that says nothing new.
    private ImmutableSortedDictionary<NodeName, long> Newest { get; init; } = ImmutableSortedDictionary<NodeName, long>.Empty;

    // When each node reported last, also of one that is no member any more.
    private ImmutableSortedDictionary<NodeName, TimeSpan> LastReportAt { get; init; } = ImmutableSortedDictionary<NodeName, TimeSpan>.Empty;

    // How long each node has been a member without any report, over the times that it has joined and gone since its last one. Else a node that
    // joins again and again would never be silent for long enough, as behind a link that drops large packets.
    private ImmutableSortedDictionary<NodeName, TimeSpan> SilentBefore { get; init; } = ImmutableSortedDictionary<NodeName, TimeSpan>.Empty;

    // When the CRM's own node looked last.
    private TimeSpan LookedAt { get; init; }

    /// <summary>The same look without its time: two are equal while nothing but time has passed.</summary>
    public Observations Timeless => this with
    {
        Now = TimeSpan.Zero,
        Clock = DateTimeOffset.UnixEpoch,
        HostUptime = TimeSpan.MaxValue,
        HeardAt = ImmutableSortedDictionary<NodeName, TimeSpan>.Empty,
        ReachedSince = ImmutableSortedDictionary<NodeName, TimeSpan>.Empty,
        Newest = ImmutableSortedDictionary<NodeName, long>.Empty,
        LastReportAt = ImmutableSortedDictionary<NodeName, TimeSpan>.Empty,
        LookedAt = TimeSpan.Zero,
    };

    /// <summary>These are the members now.</summary>
    public Observations WithMembers(
        ImmutableSortedSet<NodeName> members, ImmutableSortedSet<NodeName> unreachable, ImmutableSortedDictionary<NodeName, Absence> absences, TimeSpan now) => this with
        {
            Members = members,
            Unreachable = unreachable,
            Absences = absences,
            WithoutPower = WithoutPower.Except(members),
            Reports = Reports.RemoveRange(Reports.Keys.Where(n => !members.Contains(n))),
            // Who has just come back has its time to answer, too.
            SoughtSince = members.IsSubsetOf(Members) ? SoughtSince : SoughtSince.ToImmutableSortedDictionary(s => s.Key, _ => now),
            HeardAt = members.ToImmutableSortedDictionary(n => n, n => HeardAt.GetValueOrDefault(n, now - SilentBefore.GetValueOrDefault(n))),
            SilentBefore = SilentBefore.SetItems(
                from heard in HeardAt
                where !members.Contains(heard.Key) && !Reports.ContainsKey(heard.Key)
                select KeyValuePair.Create(heard.Key, now - (heard.Value > LeadingSince ? heard.Value : LeadingSince))),
            ReachedSince = members.Except(unreachable).ToImmutableSortedDictionary(n => n, n => ReachedSince.GetValueOrDefault(n, now)),
        };

    /// <summary>This CRM begins to lead: nobody can have answered it before.</summary>
    public Observations AsLeader(TimeSpan now) => this with { LeadingSince = now, SilentBefore = SilentBefore.Clear(), ReachedSince = From(ReachedSince, now) };

    /// <summary>This CRM leads no more. What its devices have read, proven or switched may be out of date by the time it leads again.</summary>
    public Observations Deposed() => this with { Proofs = [], Switched = [], WithoutPower = [] };

    /// <summary>A node reports. What it has said after that, and what a later session of it has said, holds: then nothing changes.</summary>
    /// <param name="report">The report.</param>
    /// <param name="now">The monotonic time.</param>
    /// <param name="isAwaited">Whether it matters that it is a new report, even if it says the same.</param>
    public Observations WithReport(NodeReport report, TimeSpan now, bool isAwaited)
    {
        var name = report.Session.Node;
        var known = Reports.GetValueOrDefault(name);
        if (known is not null && (known.Session == report.Session ? Newest[name] >= report.Sequence : known.Session.IsNewerThan(report.Session)))
            return this;
        var next = this with
        {
            Newest = Newest.SetItem(name, report.Sequence),
            HeardAt = HeardAt.SetItem(name, now),
            LastReportAt = LastReportAt.SetItem(name, now),
            SilentBefore = SilentBefore.Remove(name),
        };
        // One that says nothing new leaves what is seen as it was, so that it costs no decision.
        return known?.SaysTheSameAs(report) == true && !isAwaited ? next : next with { Reports = Reports.SetItem(name, report), Hosts = Hosts.WithReport(report, now) };
    }

    /// <summary>
    /// The fence devices of a node that is waited for read off. One that answers again by now, or was a member after the reading began, has power: what read off was
    /// something else, and nothing changes.
    /// </summary>
    /// <param name="node">The node.</param>
    /// <param name="askedAt">When the reading began.</param>
    /// <param name="answers">Whether the node answers on the network now.</param>
    public Observations WithoutPowerOf(NodeName node, TimeSpan askedAt, bool answers) =>
        Members.Contains(node) || answers || (Absences.TryGetValue(node, out var absence) && absence.Since > askedAt) ? this : this with { WithoutPower = WithoutPower.Add(node) };

    /// <summary>A host's power was read, or it was proven off.</summary>
    public Observations WithOffHost(NodeName node, long asOf, string? onBy, TimeSpan now) =>
        this with { Hosts = Hosts.WithPower(node, new(asOf, now, onBy)) };

    /// <summary>A host's address was probed.</summary>
    public Observations WithProbed(NodeName node, long asOf, bool answers, TimeSpan now) =>
        this with { Hosts = Hosts.WithAddress(node, new(asOf, now, answers ? NoticePower.ByNetwork : null)) };

    /// <summary>These resources are asked for now.</summary>
    public Observations WithSought(IEnumerable<ResourceRecord> sought, TimeSpan now)
    {
        var ids = sought.Select(r => r.Id).ToImmutableSortedSet();
        return ids.SetEquals(SoughtSince.Keys) ? this : this with { SoughtSince = ids.ToImmutableSortedDictionary(id => id, id => SoughtSince.GetValueOrDefault(id, now)) };
    }

    /// <summary>The CRM's own node looks again, as it does all the time. Where it stood still, it has heard nobody meanwhile, and must not take that for silence.</summary>
    public Observations LookAgain(ManagerSettings settings, TimeSpan now) =>
        (IsOutdated(settings, now) ? this with { HeardAt = From(HeardAt, now), ReachedSince = From(ReachedSince, now) } : this) with { LookedAt = now };

    /// <summary>Whether the CRM's own node stood still and has not looked again since: what it could not hear says nothing about the others, and nothing is decided by it.</summary>
    public bool IsOutdated(ManagerSettings settings, TimeSpan now) => now - LookedAt > settings.SilenceLimit / 4;

    /// <summary>A proof is in hand.</summary>
    public Observations WithProof(Proof proof) => Proofs.Contains(proof) ? this : this with { Proofs = Proofs.Add(proof) };

    /// <summary>Devices have ended an order to switch power.</summary>
    public Observations WithSwitched(PowerResult result) => Switched.Contains(result) ? this : this with { Switched = Switched.Add(result) };

    /// <summary>What stands in the log by now, or is of no use any more, is in hand no longer.</summary>
    public Observations WithoutSettled(ClusterState committed, ImmutableList<PowerTask> open) => this with
    {
        Switched = Switched.RemoveAll(s => !open.Contains(s.Task)),
        Proofs = Proofs.RemoveAll(p => !committed.Nodes.TryGetValue(p.Boot.Node, out var n) || n.ProvableIndex != p.DenialIndex),
    };

    private static ImmutableSortedDictionary<NodeName, TimeSpan> From(ImmutableSortedDictionary<NodeName, TimeSpan> times, TimeSpan now) =>
        times.ToImmutableSortedDictionary(t => t.Key, _ => now);
}
