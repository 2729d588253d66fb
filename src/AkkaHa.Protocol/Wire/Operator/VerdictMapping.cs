using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Protocol.Wire.Guests;

namespace AkkaHa.Protocol.Wire.Operator;

/// <summary>The wire form of a verdict.</summary>
internal static class VerdictMapping
{
    public static FailoverTargetPb Write(GuestVerdict verdict) => new()
    {
        Id = $"{verdict.Id}",
        Target = verdict.Target?.Value ?? "",
        Problem = verdict.Problem,
        Displaced = { verdict.Displaced.Select(id => $"{id}") },
        Answers = { verdict.Answers.Select(Write) },
        Host = verdict.Host?.Value ?? "",
        Placed = verdict.Placed?.Value ?? "",
        Waived = verdict.IsWaived,
        Zone = verdict.Zone?.Name.Value ?? "",
        ZoneObjection = verdict.Zone?.Objection is { } objection ? Write(objection) : null,
    };

    public static GuestVerdict Read(FailoverTargetPb wire)
    {
        var verdict = new GuestVerdict(
            ResourceId.Parse(wire.Id), ModelMapping.NodeOrNull(wire.Host), [.. wire.Answers.Select(Read)])
        {
            Placed = ModelMapping.NodeOrNull(wire.Placed.Length > 0 ? wire.Placed : wire.Target),
            Displaced = [.. wire.Displaced.Select(ResourceId.Parse)],
            IsWaived = wire.Waived,
            Zone = wire.Zone.Length > 0
                ? new(new(wire.Zone), wire.ZoneObjection is null ? null : Read(wire.ZoneObjection))
                : null,
        };
        // A CRM of 0.5.0 sends only a target or a problem.
        return verdict is { Answers.IsEmpty: true, Placed: null }
            ? verdict with { Answers = [new(Reasons.CannotStart, null, wire.Problem)] }
            : verdict;
    }

    private static AnswerPb Write(Answer answer) => new()
    {
        Reason = answer.Reason.Name,
        AgeTicks = answer.Age?.Ticks ?? -1,
        Detail = answer.Detail,
    };

    // A reason of a later version must not pass for a good one.
    private static Answer Read(AnswerPb wire) => new(
        Reasons.Find(wire.Reason) ?? new(wire.Reason, Question.Managed, ProtectionState.Unknown, wire.Reason),
        wire.AgeTicks < 0 ? null : TimeSpan.FromTicks(wire.AgeTicks),
        wire.Detail);
}
