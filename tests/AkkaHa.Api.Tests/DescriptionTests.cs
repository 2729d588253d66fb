using System.Net;
using System.Reflection;
using AkkaHa.Client;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Api.Tests;

/// <summary>Properties of every operation in the OpenAPI description.</summary>
public sealed class DescriptionTests
{
    private const string Stream = "followEvents";

    [Fact]
    public async Task The_OpenAPI_description_matches_the_endpoints()
    {
        var file = typeof(DescriptionTests).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(m => m.Key == "Description").Value!;
        var now = await DescriptionWriter.Write();
        if (Environment.GetEnvironmentVariable("AKKAHA_DESCRIBE") == "1")
            await File.WriteAllTextAsync(file, now);
        Assert.True(await File.ReadAllTextAsync(file) == now, "src/AkkaHa.Api/openapi.json describes other endpoints; run this test with AKKAHA_DESCRIBE=1 to write it anew, and look at what has changed");
    }

    [Fact]
    public async Task A_request_built_from_the_description_alone_succeeds()
    {
        await using var api = await ServedApi.Start();
        foreach (var operation in (await Described.All(api.Http)).Where(o => o.Id != Stream))
        {
            using var response = await api.Http.SendAsync(operation.Request());
            Assert.True(response.StatusCode == HttpStatusCode.OK, $"{operation.Id}: {response.StatusCode} {await response.Content.ReadAsStringAsync()}");
            Assert.True(operation.Operation["responses"]!["200"]!["content"] is not null, $"{operation.Id} does not say what it answers");
            Assert.True((await response.Content.ReadAsStringAsync()).Length > 0, $"{operation.Id} answers nothing");
        }

        Assert.Contains(api.Asked, m => m is Submit { Command: AddResource { Definition.MemoryMib: 512 } });
    }

    [Fact]
    public async Task Every_operation_requires_authentication()
    {
        await using var api = await ServedApi.StartWithNetwork();
        using var stranger = api.Guest();
        var operations = await Described.All(api.Http);
        var requests = operations.Select(o => o.Request()).Append(new HttpRequestMessage(HttpMethod.Get, "/metrics")).Append(new HttpRequestMessage(HttpMethod.Get, "/v1/openapi.json"))
            .Append(new HttpRequestMessage(HttpMethod.Post, "/v1/gateway")).Append(new HttpRequestMessage(HttpMethod.Get, "/no/such/place"));
        foreach (var request in requests.Where(r => r.RequestUri!.OriginalString != "/health"))
        {
            using var response = await stranger.SendAsync(request);
            Assert.True(response.StatusCode == HttpStatusCode.Unauthorized, $"{request.Method} {request.RequestUri}: {response.StatusCode}");
        }

        Assert.Equal("{\"alive\":true}", await stranger.GetStringAsync("/health"));
        Assert.Empty(api.Asked);
    }

    [Theory]
    [InlineData("/v1/resources", """{ "vm": 100 }""")]
    [InlineData("/v1/resources/100/clear", "{}")]
    public async Task A_viewer_gets_no_validation_errors_for_a_change(string path, string body)
    {
        await using var api = await ServedApi.StartWithNetwork();
        using var viewer = api.Guest("viewer");
        using var content = new StringContent(body, System.Text.Encoding.UTF8, "application/json");
        using var refused = await viewer.PostAsync(path, content);

        Assert.Equal(HttpStatusCode.Forbidden, refused.StatusCode);
        Assert.Equal("viewer@127.0.0.1 has the role viewer; that role is read-only", (await refused.Content.ReadFromJsonAsync<Refusal>(ApiJson.Options))!.Reason);
    }

    [Fact]
    public async Task A_refusal_names_the_role_that_is_needed()
    {
        await using var api = await ServedApi.StartWithNetwork();
        using var somebody = api.Guest("operator");
        using var told = await somebody.PutAsJsonAsync("/v1/armed", new Arming(true), ApiJson.Options);
        Assert.Matches(@"^operator@127\.0\.0\.1 has the role operator; this needs the role admin$", (await told.Content.ReadFromJsonAsync<Refusal>(ApiJson.Options))!.Reason);
    }
}
