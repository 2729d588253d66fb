using System.Net;
using System.Security.Cryptography.X509Certificates;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Api.Tests;

public sealed class RoleTests
{
    private static readonly string[] OperatorChanges =
    [
        "announceLeave", "cancelLeave", "clearResource", "migrateResource", "muteProblem", "planShutdown",
        "rebalance", "releaseNode", "relocateResource", "restartResource", "setMaintenance", "setResourceState",
        "stopDrill", "stopRolling", "testFencing", "thawResource",
    ];

    private static readonly string[] AdminQueries = ["getScreenshot", "listTokens", "listCertificates"];

    [Theory]
    [InlineData("token")]
    [InlineData("certificate")]
    [InlineData("password")]
    public async Task Every_route_requires_its_role_or_a_higher_one(string credential)
    {
        await using var api = await ServedApi.StartWithNetwork();
        var operations = await Described.All(api.Http);
        List<string> wrong = [];
        foreach (var role in (Role?[])[null, .. Enum.GetValues<Role>()])
        {
            using var caller = role is null ? api.Guest() : SignIn(api, credential, $"{role}".ToLowerInvariant());
            // The stream answers with its first event.
            caller.DefaultRequestHeaders.Add("Last-Event-ID", "0");
            foreach (var operation in operations)
            {
                using var response =
                    await caller.SendAsync(operation.Request(), HttpCompletionOption.ResponseHeadersRead);
                var expected = operation.Id == "getHealth" || role >= LowestRole(operation) ? HttpStatusCode.OK
                    : role is null ? HttpStatusCode.Unauthorized
                    : HttpStatusCode.Forbidden;
                if (response.StatusCode != expected)
                    wrong.Add($"{operation.Id} as '{role}': {response.StatusCode}, expected {expected}");
                lock (api.Asked)
                {
                    if (expected != HttpStatusCode.OK
                        && api.Asked.Exists(m => m is not IOperatorRequest { Needs: Access.View }))
                        wrong.Add($"{operation.Id} as '{role}' was refused, and still reached the node");
                    api.Asked.Clear();
                }
            }
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
        Assert.Empty(OperatorChanges.Concat(AdminQueries).Except(operations.Select(operation => operation.Id)));
    }

    // A new change is for admins until it is listed above.
    private static Role LowestRole(Described operation) =>
        operation.IsQuestion && !AdminQueries.Contains(operation.Id) ? Role.Viewer
        : OperatorChanges.Contains(operation.Id) ? Role.Operator
        : Role.Admin;

    private static HttpClient SignIn(ServedApi api, string credential, string role)
    {
        if (credential == "password")
            return api.Guest(role);
        if (credential == "certificate")
        {
            new CertificateAuthority(api.File("ca"), TimeProvider.System)
                .Issue(role, [], api.File($"{role}.p12"), null, TimeSpan.FromDays(1), role == "admin" ? null : role);
            return api.Guest(certificate: X509CertificateLoader.LoadPkcs12FromFile(api.File($"{role}.p12"), null));
        }

        var http = api.Guest();
        http.DefaultRequestHeaders.Authorization = new("Bearer", api.AddToken(role, role));
        return http;
    }
}
