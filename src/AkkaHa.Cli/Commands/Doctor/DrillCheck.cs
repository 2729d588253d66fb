using System.Globalization;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary>Whether the running cluster was drilled lately, and passed.</summary>
internal static class DrillCheck
{
    private const string What = "a drill that passed within three months";

    private static readonly TimeSpan _longest = TimeSpan.FromDays(92);

    public static async Task<ReadinessPoint> Look(NodeSettings settings, TimeProvider time)
    {
        var endpoint = NodeEndpoint.Of(settings);
        await using var client = OperatorClient.Start(endpoint);
        try
        {
            return Judge(await client.Drills(endpoint, StatusCommand.Timeout).ConfigureAwait(false), time.GetUtcNow());
        }
        catch (OperatorException e)
        {
            return new ReadinessPoint(What, $"the cluster was not asked: {e.Message.TrimEnd('.')}", "akkaha drill list, once the cluster answers");
        }
    }

    /// <summary>What the drills that a cluster remembers say.</summary>
    public static ReadinessPoint Judge(DrillReply drills, DateTimeOffset now)
    {
        if (drills.Schedules.Find(s => s.Skipped is not null) is { Skipped: { } why } missed)
            return new ReadinessPoint(What, $"the scheduled {DrillWords.Name(missed.Kind)} of {missed.Node} is overdue: {why.TrimEnd('.')}", Run(missed.Kind, missed.Node));
        if (drills.Drills.FindLast(d => !d.IsOpen) is not { } last)
            return new ReadinessPoint(What, "none was ever done", "akkaha drill run maintenance NODE, which stops nothing; then: akkaha drill schedule power-off NODE '0 3 1 * *'");
        var told = string.Create(CultureInfo.InvariantCulture, $"{DrillWords.Name(last.Kind)} of {last.Node} on {last.BegunAt.UtcDateTime:yyyy-MM-dd}");
        return !last.HasPassed ? new ReadinessPoint(What, $"the last one, {told}, has not passed", string.Create(CultureInfo.InvariantCulture, $"akkaha drill show {last.Index} says why; then: {Run(last.Kind, last.Node)}"))
            : now - last.BegunAt > _longest ? new ReadinessPoint(What, $"it is overdue: the last one was {told}", $"akkaha drill schedule {DrillWords.Name(last.Kind)} {last.Node} '0 3 1 * *'")
            : new ReadinessPoint($"{What}: {told}", null, "");
    }

    // The CRM's drill is done with the node that it runs on then.
    private static string Run(DrillKind kind, NodeName node) => $"akkaha drill run {DrillWords.Name(kind)}{(kind == DrillKind.Crm ? "" : $" {node}")}";
}
