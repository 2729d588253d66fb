using System.Net;
using AkkaHa.Client;

namespace AkkaHa.Api.Tests.Page;

public sealed class PageTests
{
    [Fact]
    public async Task The_page_opens_before_sign_in_and_loads_no_external_resources()
    {
        await using var api = await ServedApi.StartWithNetwork();
        using var stranger = api.Guest();

        using var page = await stranger.GetAsync("/");

        Assert.Equal(HttpStatusCode.OK, page.StatusCode);
        Assert.Contains("default-src 'none'", page.Headers.GetValues("Content-Security-Policy").Single(), StringComparison.Ordinal);
        var text = await page.Content.ReadAsStringAsync();
        Assert.DoesNotContain("http", text, StringComparison.Ordinal);
        Assert.Equal("text/javascript", (await stranger.GetAsync("/page/main.js")).Content.Headers.ContentType!.MediaType);
        Assert.Equal(HttpStatusCode.NotFound, (await stranger.GetAsync("/page/nothing.js")).StatusCode);
        Assert.Empty(api.Asked);
    }

    [Fact]
    public async Task A_session_reports_the_role_and_the_addresses_of_the_other_nodes()
    {
        await using var api = await ServedApi.StartWithNetwork();
        using var viewer = api.Guest("viewer");

        var session = await viewer.GetFromJsonAsync<Session>("/v1/session", ApiJson.Options);

        Assert.Equal(("viewer@127.0.0.1", "viewer"), (session!.Name, session.Role));
        Assert.Equal($"https://127.0.0.2:{new Uri(api.Address).Port}", Assert.Single(session.Peers));
    }

    [Fact]
    public async Task Cross_origin_requests_are_allowed_only_from_the_pages_of_other_nodes()
    {
        await using var api = await ServedApi.StartWithNetwork();
        using var viewer = api.Guest("viewer");

        using var neighbour = await Ask(viewer, $"https://127.0.0.2:{new Uri(api.Address).Port}");
        using var foreigner = await Ask(viewer, "https://example.org");

        Assert.Equal(HttpStatusCode.OK, neighbour.StatusCode);
        Assert.True(neighbour.Headers.Contains("Access-Control-Allow-Origin"));
        Assert.False(neighbour.Headers.Contains("Access-Control-Allow-Credentials"));
        Assert.Equal(HttpStatusCode.Forbidden, foreigner.StatusCode);
        Assert.False(foreigner.Headers.Contains("Access-Control-Allow-Origin"));
    }

    private static async Task<HttpResponseMessage> Ask(HttpClient http, string origin)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "/v1/status") { Headers = { { "Origin", origin }, { "Sec-Fetch-Site", "cross-site" } } };
        return await http.SendAsync(request);
    }
}
