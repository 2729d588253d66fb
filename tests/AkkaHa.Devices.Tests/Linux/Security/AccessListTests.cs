using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Linux.Security;

[Trait("Tier", "Quick")]
public sealed class AccessListTests : IDisposable
{
    private const int Pve2Port = 4402;

    private readonly string _root = Directory.CreateTempSubdirectory("akkaha-access-").FullName;
    private readonly ManualTime _time = new();
    private readonly CertificateAuthority _authority;
    private readonly AccessList _list;
    private readonly MutualTls _pve1;

    public AccessListTests()
    {
        _authority = new(_root, TimeProvider.System);
        _authority.Create("test", TimeSpan.FromDays(1));
        _list = new("pve1", () => [new(["pve1"], "10.0.0.1", 4401), new(["pve2"], "10.0.0.2", Pve2Port)], _time);
        _pve1 = Holder("pve1", out _, access: _list);
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task An_operator_is_accepted_only_while_the_list_is_current_and_a_node_always()
    {
        var (alice, pve2) = (Holder("alice", out _), Holder("pve2", out _));
        Assert.Contains("cannot tell which certificates", await Refusal(alice), StringComparison.Ordinal);
        Assert.Null(await Refusal(pve2));

        _list.Confirm(_list.Timestamp());
        Assert.Null(await Refusal(alice));

        _time.Advance(AccessList.ConfirmationLasts);
        Assert.NotNull(await Refusal(alice));
        Assert.Null(await Refusal(pve2));
    }

    [Theory]
    [InlineData(Pve2Port, true)]
    [InlineData(50_000, false)]
    public async Task A_nameless_certificate_counts_as_a_node_once_a_node_has_presented_it(int port, bool isNode)
    {
        var nameless = Holder("server", out _);

        await Handshake(nameless, _pve1, port).ContinueWith(_ => { }, TaskScheduler.Default);

        Assert.Equal(isNode, await Refusal(nameless) is null);
    }

    [Fact]
    public async Task A_revocation_closes_open_connections_and_spares_the_replacement()
    {
        _list.Confirm(_list.Timestamp());
        var (alice, bob) = (Holder("alice", out var issued), Holder("bob", out _));
        List<string> closed = [];
        using var first = _pve1.Watch(await Handshake(_pve1, alice), () => closed.Add("alice"));
        using var second = _pve1.Watch(await Handshake(_pve1, bob), () => closed.Add("bob"));

        _list.Take(CredentialBook.Empty.With([new("alice", "", issued.IssuedAt)]));

        Assert.Contains("was revoked", await Refusal(alice), StringComparison.Ordinal);
        Assert.Empty(closed);
        _list.Sweep();
        Assert.Equal(["alice"], closed);
        Assert.Null(await Refusal(Holder("alice", out _)));
    }

    [Fact]
    public async Task An_expired_certificate_of_a_node_is_accepted_until_the_node_has_replaced_it()
    {
        var expired = Holder("pve2", out var old, TimeSpan.FromMinutes(-1));
        Assert.Null(await Refusal(expired));

        Holder("pve2", out var renewed);
        var recorded = new NodeCertificate(renewed, false) { Replaced = [old.Serial] };
        _list.Take(new() { Nodes = CredentialBook.Empty.Nodes.Add(new("pve2"), recorded) });

        Assert.Contains("It is refused", await Refusal(expired), StringComparison.Ordinal);
    }

    /// <summary>Returns the server's end.</summary>
    private static async Task<SslStream> Handshake(MutualTls server, MutualTls client, int configuredPort = 0)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var outbound = new TcpClient();
        await outbound.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        using var inbound = await listener.AcceptTcpClientAsync();
        var accepted = server.AcceptAsync(inbound.GetStream(), default);
        await client.ConnectAsync(outbound.GetStream(), "10.0.0.2", default, configuredPort);
        outbound.Client.Shutdown(SocketShutdown.Send);
        return await accepted;
    }

    private async Task<string?> Refusal(MutualTls client)
    {
        try
        {
            await Handshake(_pve1, client);
            return null;
        }
        catch (AuthenticationException e)
        {
            return e.Message;
        }
    }

    private MutualTls Holder(
        string name, out CertificateFacts facts, TimeSpan? validity = null, AccessList? access = null)
    {
        var file = $"{_root}/{Guid.NewGuid():N}.p12";
        facts = _authority.Issue(name, [], file, null, validity ?? TimeSpan.FromHours(1));
        return new(new(file, null, _authority.CertificateFile), ["pve1"], _ => { }) { Access = access };
    }
}
