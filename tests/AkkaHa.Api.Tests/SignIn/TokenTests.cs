using System.Net;
using System.Security.Cryptography.X509Certificates;
using AkkaHa.Client;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Api.Tests.SignIn;

public sealed class TokenTests
{
    [Fact]
    public async Task The_client_accepts_a_token_as_saved_in_a_file_and_events_name_it()
    {
        await using var api = await ServedApi.StartWithNetwork();
        using var client = Client(api, $"\uFEFF{api.AddToken("deploy", "operator")}\r\n");

        await client.SetMaintenanceAsync("pve1", enabled: true);

        Assert.Equal("token:deploy@127.0.0.1", Assert.IsType<Submit>(Assert.Single(api.Asked)).By);
    }

    [Fact]
    public void The_client_sends_no_token_in_clear_text() =>
        Assert.Throws<ArgumentException>(
            () => AkkaHaClient.WithToken(new("http://127.0.0.1:1"), null, TokenSecret.New()));

    [Fact]
    public async Task Only_the_hash_of_a_new_token_reaches_the_node()
    {
        await using var api = await ServedApi.Start();
        using var client = AkkaHaClient.Local(api.Socket);

        var created = await client.CreateTokenAsync(new("ci", "viewer", 60));

        var command = Assert.IsType<Submit>(Assert.Single(api.Asked)).Command;
        Assert.Equal(
            new CreateToken("ci", "viewer", TokenSecret.Hash(created.Token), TimeSpan.FromMinutes(1)), command);
        Assert.DoesNotContain(created.Token, $"{created} {command}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_expired_or_unknown_token_is_refused_with_the_reason()
    {
        await using var api = await ServedApi.StartWithNetwork();
        using var expired = Client(api, api.AddToken("old", "admin", TimeSpan.FromSeconds(-1)));
        using var unknown = Client(api, TokenSecret.New());

        await AssertRefused(HttpStatusCode.Unauthorized, "the token old expired", expired.GetStatusAsync());
        await AssertRefused(HttpStatusCode.Unauthorized, "unknown token", unknown.GetStatusAsync());
        Assert.Empty(api.Asked);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_revocation_ends_an_open_stream_and_applies_to_an_open_connection(bool isToken)
    {
        await using var api = await ServedApi.StartWithNetwork();
        using var client = isToken ? Client(api, api.AddToken("ci", "viewer")) : Alice(api);
        await using var events = client.FollowEventsAsync(since: 2).GetAsyncEnumerator();
        Assert.True(await events.MoveNextAsync());
        await client.GetStatusAsync();

        var (book, now) = (api.List.Book, DateTimeOffset.UtcNow);
        var revoked = book.Tokens.ConvertAll(token => token with { RevokedAt = now });
        api.List.Take(book.With([new("alice", "", now)]) with { Tokens = revoked });

        await Assert.ThrowsAnyAsync<IOException>(
            () => events.MoveNextAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(30)));
        await AssertRefused(HttpStatusCode.Unauthorized, "was revoked", client.GetStatusAsync());
    }

    [Fact]
    public async Task A_node_that_has_not_learned_the_list_accepts_only_passwords()
    {
        await using var api = await ServedApi.StartWithNetwork(isListConfirmed: false);
        using var token = Client(api, api.AddToken("ci", "admin"));
        using var alice = Alice(api);
        using var user = new AkkaHaClient(api.Guest("viewer"));

        await AssertRefused(HttpStatusCode.ServiceUnavailable, "cannot tell", token.GetStatusAsync());
        await AssertRefused(HttpStatusCode.ServiceUnavailable, "cannot tell", alice.GetStatusAsync());
        await user.GetStatusAsync();
    }

    [Fact]
    public async Task A_node_that_has_lost_quorum_lets_a_token_only_read()
    {
        await using var api = await ServedApi.StartWithNetwork();
        using var admin = Client(api, api.AddToken("ci", "admin"));

        api.ListTime.Advance(AccessList.ConfirmationLasts);

        await admin.GetStatusAsync();
        await AssertRefused(HttpStatusCode.ServiceUnavailable, "cannot tell", admin.SetMaintenanceAsync("pve1", true));
        Assert.DoesNotContain(api.Asked, message => message is Submit);
    }

    private static X509Certificate2 Authority(ServedApi api) =>
        X509CertificateLoader.LoadCertificateFromFile(api.File("ca/ca.pem"));

    private static AkkaHaClient Client(ServedApi api, string token) =>
        AkkaHaClient.WithToken(new(api.Address), Authority(api), token);

    private static AkkaHaClient Alice(ServedApi api) =>
        AkkaHaClient.Remote(
            new(api.Address), Authority(api), X509CertificateLoader.LoadPkcs12FromFile(api.File("alice.p12"), null));

    private static async Task AssertRefused(HttpStatusCode status, string reason, Task call)
    {
        var refused = await Assert.ThrowsAsync<AkkaHaException>(() => call);
        Assert.Equal(status, refused.Status);
        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
    }
}
