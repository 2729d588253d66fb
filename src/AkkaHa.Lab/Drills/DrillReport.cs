using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Lab.Drills;

/// <summary>An event in a drill's timeline. <paramref name="At"/> counts from the fault.</summary>
internal sealed record TimelineEntry(TimeSpan At, string Event, string Subject, string Text);

/// <summary>
/// The outcome for one affected VM. <paramref name="Recovery"/> counts from the fault; it and <paramref name="To"/> are
/// null if the VM does not run.
/// </summary>
internal sealed record VmRecovery(ResourceId Id, NodeName From, NodeName? To, TimeSpan? Recovery);

internal sealed record DrillReport
{
    public required string Drill { get; init; }

    public required DateTimeOffset Date { get; init; }

    public required string Method { get; init; }

    public required string Expected { get; init; }

    public required string Hypervisor { get; init; }

    public required string FenceDevice { get; init; }

    public required ImmutableList<TimelineEntry> Timeline { get; init; }

    public required ImmutableList<VmRecovery> Vms { get; init; }

    /// <summary>The time until the last VM recovered; null if no failover was expected or it did not finish.</summary>
    public required TimeSpan? Failover { get; init; }

    /// <summary>How often a canary detected another writer on its disk.</summary>
    public required long Conflicts { get; init; }

    /// <summary>The failed checks; empty on PASS.</summary>
    public required ImmutableList<string> Issues { get; init; }

    public string Tester { get; init; } = Environment.UserName;

    public bool Passed => Issues.IsEmpty;

    public Client.DrillReport ToClientReport() => new()
    {
        Drill = Drill,
        Date = Date,
        Method = Method,
        Expected = Expected,
        Result = Passed ? "PASS" : "FAIL",
        FailoverSeconds = Seconds(Failover),
        Conflicts = Conflicts,
        Hypervisor = Hypervisor,
        FenceDevice = FenceDevice,
        Tester = Tester,
        Timeline =
            [.. Timeline.Select(m => new Client.DrillMoment(Math.Round(m.At.TotalSeconds, 3), m.Event, m.Subject, m.Text))],
        Vms = [.. Vms.Select(v => new Client.DrillVm(v.Id.ToString(), v.From.Value, v.To?.Value, Seconds(v.Recovery)))],
        Issues = Issues,
    };

    private static double? Seconds(TimeSpan? time) => time is { } t ? Math.Round(t.TotalSeconds, 3) : null;
}
