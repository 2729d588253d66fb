using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaHa.Cli.Assess.Managers;

namespace AkkaHa.Cli.Assess.Output;

/// <summary>The result of an assessment. Its texts are free of secrets and control characters.</summary>
/// <param name="Manager">The kind of cluster.</param>
/// <param name="Title">The cluster in one line.</param>
/// <param name="AssessedAt">When it was read.</param>
/// <param name="ExitCode">As for <c>status --check</c>.</param>
/// <param name="Summary">One line for monitoring.</param>
/// <param name="Failures">Each assumed failure.</param>
/// <param name="Remarks">The worst first.</param>
/// <param name="WithAkkaHa">What AkkaHa would change, in sentences.</param>
internal sealed record Report(
    string Manager, string Title, DateTimeOffset AssessedAt, int ExitCode, string Summary, List<FailureReport> Failures,
    List<Remark> Remarks, List<string> WithAkkaHa);

/// <param name="Fails">The hosts and zones that fail at once.</param>
/// <param name="IsKnown">Whether all their guests could be listed.</param>
/// <param name="Guests">Those guests.</param>
internal sealed record FailureReport(List<string> Fails, bool IsKnown, List<GuestFate> Guests);

/// <summary>From best to worst.</summary>
internal enum Fate
{
    Returns,
    ByHand,
    Unknown,

    /// <summary>It starts, but with other data, without a network, or on a host without room.</summary>
    AtRisk,
    StaysDown,
}

internal sealed record GuestFate(string Name, string Host, Fate Fate, string? Target, int? AfterSeconds)
{
    /// <summary>The name of the verdict's reason.</summary>
    public string? Reason { get; init; }

    /// <summary>The cause and the remedy.</summary>
    public string? Problem { get; init; }

    /// <summary>Whether it would lose the writes since its last replication.</summary>
    public bool FromReplica { get; init; }

    /// <summary>Whether its target would have guests with more configured memory than it has.</summary>
    public bool Overcommits { get; init; }

    /// <summary>Where AkkaHa would restart it; null if it would not be protected.</summary>
    public string? TargetWithAkkaHa { get; init; }

    /// <summary>Why AkkaHa would leave it down; null if it would not, or if that is not known.</summary>
    public string? ProblemWithAkkaHa { get; init; }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true,
    Converters = [typeof(Words<Fate>), typeof(Words<RemarkKind>)])]
[JsonSerializable(typeof(Report))]
internal sealed partial class ReportJson : JsonSerializerContext
{
    public static string Of(Report report) => JsonSerializer.Serialize(report, Default.Report);

    internal sealed class Words<T>() : JsonStringEnumConverter<T>(JsonNamingPolicy.KebabCaseLower)
        where T : struct, Enum;
}
