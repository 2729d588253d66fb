using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Protocol.Downing;
using AkkaHa.Protocol.Wire.Guests;

namespace AkkaHa.Protocol.Wire.Nodes;

/// <summary>
/// The wire form of the split-brain resolver's messages. Names repeat in every report, so they are sent once, in
/// tables.
/// </summary>
internal static class DowningMapping
{
    public static MemberReportsPb ToWire(this MemberReports m)
    {
        var members = m.Reports
            .SelectMany(r => r.Report.Hears.Union(r.Report.Missing).Union(r.Report.Off).Add(r.Report.From))
            .ToImmutableSortedSet();
        var electorates = m.Reports.Select(r => r.Report.Electorate).Distinct().ToList();
        var wire = new MemberReportsPb();
        wire.Members.AddRange(members.Select(ToWire));
        wire.Electorates.AddRange(electorates.Select(ToWire));
        foreach (var (report, age) in m.Reports)
        {
            var entry = new HearingReportPb
            {
                From = (uint)members.IndexOf(report.From),
                Sequence = report.Sequence,
                AgeMicros = age.Ticks / TimeSpan.TicksPerMicrosecond,
                Votes = report.Votes,
                LacksStorage = report.LacksStorage,
                Electorate = (uint)electorates.IndexOf(report.Electorate),
            };
            entry.Hears.AddRange(report.Hears.Select(p => (uint)members.IndexOf(p)));
            entry.Stalled.AddRange(report.Stalled.Select(p => (uint)members.IndexOf(p)));
            entry.Missing.AddRange(report.Missing.Select(p => (uint)members.IndexOf(p)));
            entry.Off.AddRange(report.Off.Select(p => (uint)members.IndexOf(p)));
            wire.Reports.Add(entry);
        }

        return wire;
    }

    public static MemberReports FromWire(this MemberReportsPb m)
    {
        var members = m.Members.Select(FromWire).ToArray();
        var electorates = m.Electorates.Select(FromWire).ToArray();
        return new MemberReports(
        [
            .. m.Reports.Select(r => new DatedReport(
                new HearingReport(
                    At(members, r.From),
                    r.Sequence,
                    [.. r.Hears.Select(h => At(members, h))],
                    r.Votes,
                    At(electorates, r.Electorate))
                {
                    Stalled = [.. r.Stalled.Select(h => At(members, h))],
                    Missing = [.. r.Missing.Select(h => At(members, h))],
                    LacksStorage = r.LacksStorage,
                    Off = [.. r.Off.Select(h => At(members, h))],
                },
                TimeSpan.FromMicroseconds(r.AgeMicros))),
        ]);
    }

    public static SetProposalPb ToWire(this SetProposal m)
    {
        var wire = new SetProposalPb
        {
            From = m.From.ToWire(),
            Round = m.Round,
            Generation = m.Version.Generation,
            Index = m.Version.Index,
            ExtensionTicks = m.Extension.Ticks,
        };
        wire.Set.AddRange(m.Set.Select(ToWire));
        return wire;
    }

    public static SetProposal FromWire(this SetProposalPb m) =>
        new(m.From.FromWire(), m.Round, [.. m.Set.Select(p => p.FromWire())],
            new ConfigurationVersion(m.Generation, m.Index))
        {
            Extension = TimeSpan.FromTicks(m.ExtensionTicks),
        };

    public static SetAnswerPb ToWire(this SetAnswer m)
    {
        var wire = new SetAnswerPb { From = m.From.ToWire(), Round = m.Round, ExtensionTicks = m.Extension.Ticks };
        if (m.Refusal is { } refusal)
            wire.Refusal = refusal;
        return wire;
    }

    public static SetAnswer FromWire(this SetAnswerPb m) =>
        new(m.From.FromWire(), m.Round, m.HasRefusal ? m.Refusal : null)
        {
            Extension = TimeSpan.FromTicks(m.ExtensionTicks),
        };

    public static ElectoratePb ToWire(this Electorate electorate)
    {
        var wire = new ElectoratePb { Generation = electorate.Version.Generation, Index = electorate.Version.Index };
        wire.Voters.AddRange(electorate.Voters.Select(v => v.Value));
        return wire;
    }

    public static Electorate FromWire(this ElectoratePb? wire) => wire is null || wire.Voters.Count is 0 or > Configuration.MaxVoters
        ? throw ModelMapping.Missing("electorate")
        : new Electorate(new ConfigurationVersion(wire.Generation, wire.Index), [.. wire.Voters.Select(ModelMapping.Node)]);

    private static PeerPb ToWire(this Peer peer) => new() { Node = peer.Node.Value, Incarnation = peer.Incarnation };

    private static Peer FromWire(this PeerPb? wire) =>
        wire is null ? throw ModelMapping.Missing("member") : new Peer(ModelMapping.Node(wire.Node), wire.Incarnation);

    private static T At<T>(T[] table, uint index) =>
        index < table.Length
            ? table[index]
            : throw new FormatException(
                FormattableString.Invariant($"the message names entry {index} of a table of {table.Length}"));
}
