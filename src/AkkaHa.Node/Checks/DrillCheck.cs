using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Checks;

/// <summary>Checks that the cluster has passed a drill recently.</summary>
internal static class DrillCheck
{
    private const string Name = "Drill passed in the last three months";

    private static readonly TimeSpan MaxAge = TimeSpan.FromDays(92);

    /// <summary>The checklist item. <paramref name="drills"/> is null if the cluster did not answer.</summary>
    public static ReadinessPoint Judge(DrillReply? drills, DateTimeOffset now)
    {
        if (drills is null)
            return new(Name, Checklist.NoAnswer, "akkaha drill list");
        if (drills.Schedules.Find(s => s.Skipped is not null) is { Skipped: { } why, Kind: var kind, Node: var node })
            return new(Name, $"the scheduled {DrillTexts.Name(kind)} of {node} is overdue: {why.TrimEnd('.')}", Run(kind, node));
        if (drills.Drills.FindLast(d => !d.IsOpen) is not { } last)
            return new(Name, "no drill has been run", "akkaha drill run maintenance NODE; then: akkaha drill run power-off NODE");

        var word = DrillTexts.Name(last.Kind);
        var title = FormattableString.Invariant($"{word} of {last.Node} on {last.BegunAt.UtcDateTime:yyyy-MM-dd}");
        var show = FormattableString.Invariant($"akkaha drill show {last.Index}");
        if (!last.HasPassed)
            return new(Name, $"the last drill failed ({title})", $"{show}; then: {Run(last.Kind, last.Node)}");
        return now - last.BegunAt > MaxAge
            ? new(Name, $"the last drill was {title}", $"akkaha drill schedule {word} {last.Node} '0 3 1 * *'")
            : new($"{Name}: {title}", null, "");
    }

    // The CRM drill uses whichever node runs the CRM.
    private static string Run(DrillKind kind, NodeName node) =>
        $"akkaha drill run {DrillTexts.Name(kind)}{(kind == DrillKind.Crm ? "" : $" {node}")}";
}
