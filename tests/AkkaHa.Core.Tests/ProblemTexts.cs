using AkkaHa.Core.Model.Problems;

namespace AkkaHa.Core.Tests;

internal static class ProblemTexts
{
    public static IEnumerable<string> Texts(this IEnumerable<Problem> problems) => problems.Select(p => p.Text);
}
