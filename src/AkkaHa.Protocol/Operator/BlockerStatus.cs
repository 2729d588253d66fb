using System.Text.Json;
using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Operator;

/// <summary>A <see cref="StartBlocker"/> in the status. Kinds are text, so that later versions can add some.</summary>
internal sealed record BlockerStatus(
    string Kind, NodeName? Host, string Probe, DateTimeOffset? Deadline, string Text, string Remedy)
{
    /// <summary>Bounds the size of a status: each of thousands of guests can have a blocker for every node.</summary>
    public const int MaxPerGuest = 3;

    /// <summary>A blocker as of the given wall-clock time.</summary>
    public static BlockerStatus Of(StartBlocker blocker, DateTimeOffset? now) => new(
        NameOf(blocker.Kind),
        blocker.Host,
        blocker.Probe.Word(),
        now + blocker.TimeLeft,
        blocker.Text,
        blocker.Remedy ?? "");

    /// <summary>Whether it is of that kind.</summary>
    public bool Is(BlockerKind kind) => Kind == NameOf(kind);

    private static string NameOf(BlockerKind kind) => JsonNamingPolicy.KebabCaseLower.ConvertName(kind.ToString());
}
