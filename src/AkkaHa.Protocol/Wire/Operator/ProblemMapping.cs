using AkkaHa.Core.Decisions;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire.Guests;

namespace AkkaHa.Protocol.Wire.Operator;

internal static class ProblemMapping
{
    public static IReadOnlyList<Codec> Codecs { get; } =
    [
        Codec.Of<AnnouncedProblems, AnnouncedProblemsPb>(
            "problems.announced",
            m => new() { Problems = { m.Problems.Select(Write) }, Clocks = m.Clocks is { } c ? Write(c) : null },
            AnnouncedProblemsPb.Parser,
            w => new([.. w.Problems.Select(Read)]) { Clocks = w.Clocks is { } c ? Read(c) : null }),
    ];

    public static ProblemPb Write(Problem problem) => new()
    {
        Kind = problem.Kind.Name,
        Subject = problem.Subject,
        Text = problem.Text,
        Node = problem.Node?.Value ?? "",
        Remedy = problem.Remedy is { } remedy ? new RemedyPb { Command = remedy.Command, Why = remedy.Why } : null,
    };

    public static Problem Read(ProblemPb wire) =>
        new(ProblemKinds.Find(wire.Kind) ?? ProblemKinds.Other, wire.Subject, wire.Text)
        {
            Node = ModelMapping.NodeOrNull(wire.Node),
            Remedy = wire.Remedy is { } remedy ? new(remedy.Command, remedy.Why) : null,
        };

    public static TrackedProblemPb Write(TrackedProblem m) =>
        new() { Kind = m.Key.Kind, Subject = m.Key.Subject, SinceTicks = m.Since.UtcTicks, Announced = m.IsAnnounced };

    public static TrackedProblem Read(TrackedProblemPb w) =>
        new(new(w.Kind, w.Subject), TimeMapping.Time(w.SinceTicks), w.Announced);

    public static MutePb Write(Mute m) => new() { Kind = m.Kind, Subject = m.Subject, UntilTicks = m.Until.UtcTicks };

    public static Mute Read(MutePb w) => new(w.Kind, w.Subject, TimeMapping.Time(w.UntilTicks));

    public static MuteProblemsPb Write(MuteProblems m) =>
        new() { Kind = m.Kind, Subject = m.Subject, DurationTicks = m.Duration.Ticks, AtTicks = m.At.UtcTicks };

    public static MuteProblems Read(MuteProblemsPb w) =>
        new(w.Kind, w.Subject, TimeSpan.FromTicks(w.DurationTicks)) { At = TimeMapping.Time(w.AtTicks) };

    private static CrmClocksPb Write(CrmClocks m) =>
        new() { Crm = m.Crm.Value, HostTicks = m.Host.UtcTicks, ClusterTicks = m.Cluster.UtcTicks };

    private static CrmClocks Read(CrmClocksPb w) =>
        new(ModelMapping.Node(w.Crm), TimeMapping.Time(w.HostTicks), TimeMapping.Time(w.ClusterTicks));
}
