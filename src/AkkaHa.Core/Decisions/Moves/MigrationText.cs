using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Moves;

/// <summary>Describes a running migration.</summary>
internal static class MigrationText
{
    public static string? Progress(GuestReport? source) => source?.SentPercent is { } percent
        ? FormattableString.Invariant($"{percent} % of memory transferred")
            + (source.Reason is { } tuning ? $", {tuning}" : "")
        : null;
}
