using System.Net;
using System.Net.Http.Headers;
using System.Runtime.Versioning;
using System.Security.Cryptography.X509Certificates;
using AkkaHa.Api.SignIn;
using AkkaHa.Client;
using AkkaHa.Core.State;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Protocol.Operator;
using AkkaHa.TestSupport;

namespace AkkaHa.Api.Tests.SignIn;

public sealed class SignInTests
{
    [Fact]
    public async Task A_certificate_from_the_authority_grants_full_access_and_is_recorded_by_name()
    {
        await using var api = await ServedApi.StartWithNetwork();
        using var alice = api.Guest(certificate: X509CertificateLoader.LoadPkcs12FromFile(api.File("alice.p12"), null));
        using var response = await alice.PutAsJsonAsync("/v1/armed", new Arming(false, "cables"), ApiJson.Options);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Equal(new Submit(new SetArmed(false, "cables")) { By = "alice@127.0.0.1" }, Assert.Single(api.Asked));
    }

    [Fact]
    public async Task A_certificate_issued_for_a_role_grants_only_that_role()
    {
        await using var api = await ServedApi.StartWithNetwork();
        new CertificateAuthority(api.File("ca"), TimeProvider.System).Issue("bob", [], api.File("bob.p12"), null, TimeSpan.FromDays(1), "viewer");
        using var bob = api.Guest(certificate: X509CertificateLoader.LoadPkcs12FromFile(api.File("bob.p12"), null));
        using var looks = await bob.GetAsync("/v1/status");
        using var orders = await bob.PutAsJsonAsync("/v1/armed", new Arming(false, "cables"), ApiJson.Options);
        Assert.Equal([HttpStatusCode.OK, HttpStatusCode.Forbidden], [looks.StatusCode, orders.StatusCode]);
    }

    [Fact]
    public async Task A_certificate_from_another_authority_is_rejected()
    {
        await using var api = await ServedApi.StartWithNetwork();
        var other = new CertificateAuthority(api.File("other"), TimeProvider.System);
        other.Create("other", TimeSpan.FromDays(1));
        other.Issue("alice", [], api.File("other.p12"), null, TimeSpan.FromDays(1));
        using var stranger = api.Guest(certificate: X509CertificateLoader.LoadPkcs12FromFile(api.File("other.p12"), null));
        using var response = await stranger.GetAsync("/v1/status");
        Assert.Equal(HttpStatusCode.Unauthorized, response.StatusCode);
        Assert.Equal(
            "the certificate 'CN=alice' is refused: it was not issued by this cluster's certificate authority",
            await Reason(response));
    }

    [Fact]
    public async Task A_URL_in_the_certificate_of_a_client_is_not_requested()
    {
        await using var api = await ServedApi.StartWithNetwork();
        using var certificate = new CertificateWithIssuerUrl();
        using var handler = new SocketsHttpHandler();
        handler.SslOptions.ClientCertificateContext = certificate.Context;
        handler.SslOptions.CertificateChainPolicy = api.Trust();
        using var client = new HttpClient(handler);

        var failure = await Record.ExceptionAsync(() => client.GetStringAsync($"{api.Address}/v1/status"));

        Assert.False(certificate.WasUrlRequested);
        Assert.Equal(HttpStatusCode.Unauthorized, Assert.IsType<HttpRequestException>(failure).StatusCode);
    }

    [Theory]
    [InlineData("viewer", "wrong")]
    [InlineData("nobody", "secret")]
    [InlineData("#", "secret")]
    public async Task A_wrong_password_and_a_wrong_name_get_the_same_reply_and_delay_the_next_attempt(string name, string password)
    {
        await using var api = await ServedApi.StartWithNetwork();
        using var guesser = api.Guest(name, password);
        using var first = await guesser.GetAsync("/v1/status");
        Assert.Equal(HttpStatusCode.Unauthorized, first.StatusCode);
        Assert.Equal("wrong user name or password", await Reason(first));
        using var second = await guesser.GetAsync("/v1/status");
        Assert.Equal(HttpStatusCode.TooManyRequests, second.StatusCode);
        Assert.Empty(api.Asked);
    }

    [Fact]
    public async Task Password_guessing_does_not_delay_a_user_who_has_signed_in_before()
    {
        await using var api = await ServedApi.StartWithNetwork();
        using var viewer = api.Guest("viewer");
        using var before = await viewer.GetAsync("/v1/status");
        using var guesser = api.Guest("viewer", "wrong");
        using var wrong = await guesser.GetAsync("/v1/status");
        using var after = await viewer.GetAsync("/v1/status");
        Assert.Equal([HttpStatusCode.OK, HttpStatusCode.Unauthorized, HttpStatusCode.OK], [before.StatusCode, wrong.StatusCode, after.StatusCode]);
    }

    [Fact]
    public void Guesses_during_the_delay_cannot_discover_a_previously_accepted_password()
    {
        var time = new ManualTime();
        var limit = new SignInRateLimit(time);
        var (guesser, other) = (IPAddress.Parse("127.0.0.2"), IPAddress.Parse("127.0.0.3"));
        limit.Failed(guesser);

        var wrong = limit.Attempt(guesser, isKnown: false);

        Assert.NotNull(wrong);
        Assert.Equal(wrong, limit.Attempt(guesser, isKnown: true));
        Assert.Null(limit.Attempt(other, isKnown: true));
        time.Advance(wrong.Value);
        Assert.Null(limit.Attempt(guesser, isKnown: true));
    }

    [Fact]
    public async Task A_user_removed_from_the_file_loses_access_at_once()
    {
        await using var api = await ServedApi.StartWithNetwork();
        using var viewer = api.Guest("viewer");
        using var before = await viewer.GetAsync("/v1/status");
        api.Write("users", "# nobody");
        using var after = await viewer.GetAsync("/v1/status");
        Assert.Equal([HttpStatusCode.OK, HttpStatusCode.Unauthorized], [before.StatusCode, after.StatusCode]);
    }

    [Fact]
    public async Task A_hash_from_another_program_is_accepted()
    {
        await using var api = await ServedApi.StartWithNetwork();
        api.Write("users", "alice viewer pbkdf2-sha512:210000:GZNEf0H/u8VXj15y5IYl8A==:T+Ua2By/EwnQUSKROr+LscfzijErwUbMhqXd0A4Gbrh9yyP/V58BqMbpe39Cq9aJbxLPjdf3+IpPCUTAmOUXXA==");
        using var alice = api.Guest("alice");
        Assert.Contains("pve1", await alice.GetStringAsync("/v1/status"), StringComparison.Ordinal);
    }

    [Fact]
    [UnsupportedOSPlatform("windows")]
    public async Task A_users_file_that_others_can_read_is_rejected_without_details_for_the_caller()
    {
        await using var api = await ServedApi.StartWithNetwork();
        File.SetUnixFileMode(api.File("users"), UnixFileMode.UserRead | UnixFileMode.OtherRead);
        using var viewer = api.Guest("viewer");
        using var response = await viewer.GetAsync("/v1/status");
        Assert.Equal(
            (HttpStatusCode.Unauthorized, "wrong user name or password"), (response.StatusCode, await Reason(response)));
    }

    [Fact]
    public async Task A_cross_site_request_cannot_use_the_credentials_of_the_browser()
    {
        await using var api = await ServedApi.StartWithNetwork();
        using var admin = api.Guest("admin");
        foreach (var (header, value) in new[] { ("Sec-Fetch-Site", "cross-site"), ("Origin", "https://elsewhere.example") })
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, "/v1/resources/vm:100/clear");
            request.Headers.Add(header, value);
            using var response = await admin.SendAsync(request);
            Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
        }

        Assert.Empty(api.Asked);
    }

    [Fact]
    public async Task Malformed_credentials_are_rejected()
    {
        await using var api = await ServedApi.StartWithNetwork();
        using var stranger = api.Guest();
        foreach (var authorization in new[] { "Bearer abc", "Basic ???", "Basic YWxpY2U=" })
        {
            stranger.DefaultRequestHeaders.Authorization = AuthenticationHeaderValue.Parse(authorization);
            using var response = await stranger.GetAsync("/v1/status");
            Assert.Equal(HttpStatusCode.Unauthorized, response.StatusCode);
        }
    }

    private static async Task<string> Reason(HttpResponseMessage response) => (await response.Content.ReadFromJsonAsync<Refusal>(ApiJson.Options))!.Reason;
}
