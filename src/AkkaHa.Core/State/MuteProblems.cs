using AkkaHa.Core.Log;
using AkkaHa.Core.Model.Problems;

namespace AkkaHa.Core.State;

/// <summary>Sets a <see cref="Mute"/>. A duration of zero removes it.</summary>
internal sealed record MuteProblems(string Kind, string Subject, TimeSpan Duration) : LogCommand
{
    private const int MaxMutes = 1000;
    private const int MaxSubjectLength = 200;

    private static readonly TimeSpan MaxDuration = TimeSpan.FromDays(366);

    /// <summary>The CRM's time.</summary>
    public DateTimeOffset At { get; init; }

    /// <summary>Not checked on replay, because a later version may know more kinds.</summary>
    public string? InputError =>
        ProblemKinds.Find(Kind) is null ? $"'{Kind}' is not a kind of problem. See: akkaha problems"
        : Subject.Length > MaxSubjectLength ? "The subject is too long. See: akkaha problems"
        : Duration < TimeSpan.Zero || Duration > MaxDuration ? "A problem can be muted for up to 366 days."
        : null;

    public Applied Apply(ClusterState state)
    {
        var active = state.Mutes.FindAll(mute => mute.Until > At);
        var others = active.RemoveAll(mute => mute.Kind == Kind && (Subject == "" || mute.Subject == Subject));
        if (Duration == TimeSpan.Zero)
        {
            return others.Count < active.Count
                ? state with { Mutes = others }
                : new Applied(state, $"There is no mute for '{$"{Kind} {Subject}".TrimEnd()}'. See: akkaha problems");
        }

        return others.Count < MaxMutes
            ? state with { Mutes = others.Add(new(Kind, Subject, At + Duration)) }
            : new Applied(state, $"Too many problems are muted. Mute the whole kind: akkaha problems mute {Kind}");
    }
}
