using AkkaHa.Core.Model.Problems;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Operator;

/// <summary>
/// Suggests up to three commands for the cluster's problems: the most urgent first, and one of each kind before a
/// second of any.
/// </summary>
internal static class NextSteps
{
    private const int MaxSteps = 3;

    public static IReadOnlyList<Remedy> Of(StatusReply status)
    {
        var problems = ProblemList.Of(status).FindAll(problem => problem.NeedsAttention);
        var steps = problems.Select(problem => problem.Remedy).Concat(problems.Select(problem => problem.Alternative))
            .Append(status.Incidents.IsEmpty ? null : new("akkaha events --since 1d", "show recent events"))
            .OfType<Remedy>().Distinct();
        return
        [
            .. steps.GroupBy(step => step.Why).SelectMany(kind => kind.Index())
                .OrderBy(step => step.Index).Take(MaxSteps).Select(step => step.Item),
        ];
    }
}
