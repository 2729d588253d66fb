namespace AkkaHa.Core.Model.Drills;

internal enum RehearsalVerdict
{
    /// <summary>The rehearsal could not run, or had to yield. That says nothing about the guest.</summary>
    NotRehearsed,

    Passed,

    /// <summary>The copy started, but nothing could confirm that it boots.</summary>
    NotVerified,

    Failed,
}

/// <summary>What became of a guest's copy.</summary>
internal sealed record RehearsalOutcome(RehearsalVerdict Verdict, string Detail = "")
{
    /// <summary>How long the host took to create the copy; null if it did not.</summary>
    public TimeSpan? Start { get; init; }

    /// <summary>How long the guest agent then took to answer; null if it did not.</summary>
    public TimeSpan? Boot { get; init; }

    /// <summary>Whether the copy ran on a view of the real disks, instead of staying paused.</summary>
    public bool HasRun { get; init; }

    public bool HasScreenshot { get; init; }

    public static RehearsalOutcome Skipped(string why) => new(RehearsalVerdict.NotRehearsed, why);

    public static RehearsalOutcome Failure(string why) => new(RehearsalVerdict.Failed, why);

    public RehearsalOutcome WithRemark(string remark) =>
        this with { Detail = Detail.Length == 0 ? remark : $"{Detail}; {remark}" };

    public RehearsalOutcome Without(IReadOnlyCollection<string> omitted) =>
        omitted.Count == 0 ? this : WithRemark($"the copy had no {string.Join(", ", omitted.Distinct())}");
}
