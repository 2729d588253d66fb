using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Problems;

/// <summary>Warns before a long-lived API token expires. A short-lived one is meant to.</summary>
internal static class TokenProblems
{
    private static readonly TimeSpan LongLived = TimeSpan.FromDays(30);
    private static readonly TimeSpan Notice = TimeSpan.FromDays(7);

    public static IEnumerable<Problem> Of(ClusterState state, DateTimeOffset now) =>
        from token in state.Credentials.Tokens
        where token.IsValid(now) && token.Expires - now <= Notice && token.Expires - token.CreatedAt >= LongLived
        select new Problem(
            ProblemKinds.TokenExpiring, token.Name, $"The API token {token.Name} expires on {token.Expires:u}")
        {
            Remedy = new($"akkaha api token revoke {token.Name}", "once its user has a new token"),
        };
}
