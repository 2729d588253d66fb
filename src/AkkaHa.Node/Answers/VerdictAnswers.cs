using AkkaHa.Client;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Answers;

/// <summary>Verdicts as the API returns them.</summary>
internal static class VerdictAnswers
{
    public static IReadOnlyList<GuestProtection> Of(ProtectionReply reply) => reply.Guests.ConvertAll(Full);

    public static GuestProtection Brief(GuestVerdict verdict) =>
        new($"{verdict.Id}", verdict.Target?.Value, verdict.Problem)
        {
            Displaces = verdict.Displaced.IsEmpty ? null : verdict.Displaced.ConvertAll(id => $"{id}"),
            State = verdict.State.Word(),
            Reason = (verdict.Objection ?? verdict.Gap)?.Reason.Name,
            NotCovered = verdict.Gap is null
                ? null
                : string.Join(", and ", verdict.Gaps.Select(gap => gap.Reason.NotCovered)),
            Zone = verdict.Zone?.Name.Value,
            ZoneState = verdict.Zone?.State.Word(),
            ZoneProblem = verdict.Zone is null ? null : verdict.Zone.Objection?.Text ?? "",
            EvidenceAgeSeconds = Seconds(verdict.OldestEvidence),
        };

    public static GuestProtection Full(GuestVerdict verdict) => Brief(verdict) with
    {
        Answers =
        [
            .. verdict.Answers.Select(a => new ProtectionAnswer(
                a.Reason.Question.Word(), a.Reason.State.Word(), a.Reason.Name, a.Text, Seconds(a.Age))),
        ],
    };

    private static double? Seconds(TimeSpan? age) => age is { } known ? Math.Round(known.TotalSeconds) : null;
}
