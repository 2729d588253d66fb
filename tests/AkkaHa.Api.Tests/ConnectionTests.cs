using System.Net;
using System.Net.Sockets;
using AkkaHa.Protocol.Operator;
using Microsoft.AspNetCore.Connections;

namespace AkkaHa.Api.Tests;

public sealed class ConnectionTests : IDisposable
{
    private const int Many = 250;
    private const string Stream = "/v1/events/stream?since=0";

    private readonly List<IDisposable> _held = [];

    public void Dispose() => _held.ForEach(held => held.Dispose());

    [Fact]
    public async Task Idle_connections_shut_out_nobody_and_end_no_event_stream()
    {
        await using var api = await ServedApi.StartWithNetwork();
        using var reader = api.Guest("viewer");
        using var stream = new StreamReader(await reader.GetStreamAsync(Stream));
        var address = new Uri(api.Address);

        for (var count = 0; count < Many; count++)
            _held.Add(new TcpClient(address.Host, address.Port));

        using var stranger = api.Guest();
        Assert.Equal("{\"alive\":true}", await stranger.GetStringAsync("/health"));
        api.Answer = _ => new EventsReply([Answers.Event(4)]);
        while (await stream.ReadLineAsync() is var line && line != "id: 4")
            Assert.NotNull(line);
    }

    [Fact]
    public async Task Unread_event_streams_are_limited_and_commands_are_still_answered()
    {
        await using var api = await ServedApi.Start();
        List<HttpStatusCode> answers = [];

        for (var count = 0; count < Many; count++)
        {
            var response = await api.Http.GetAsync(Stream, HttpCompletionOption.ResponseHeadersRead);
            _held.Add(response);
            answers.Add(response.StatusCode);
        }

        Assert.Equal(
            [new(HttpStatusCode.OK, 32), new(HttpStatusCode.TooManyRequests, Many - 32)],
            answers.CountBy(code => code));
        Assert.Equal(HttpStatusCode.OK, (await api.Send(StatusRequest.Instance)).StatusCode);
    }

    [Fact]
    public void A_full_listener_closes_a_connection_of_its_largest_client_and_never_one_of_root()
    {
        var connections = new Connections();
        List<string> closed = [];
        void Connect(string client, int count)
        {
            for (var number = 0; number < count; number++)
            {
                var connection = new Recorded(() => closed.Add(client));
                _ = connections.ServeAsync(connection, client, client == "root", _ => new TaskCompletionSource().Task);
            }
        }

        Connect("root", 600);
        for (var client = 0; client < Connections.MaxInAll - 2; client++)
            Connect($"small {client}", 1);
        Connect("large", 2);
        Assert.Empty(closed);

        Connect("new", 1);
        Assert.Equal(["large"], closed);
    }

    [Theory]
    [InlineData("10.0.0.1", "::ffff:10.0.0.1", true)]
    [InlineData("::ffff:10.0.0.1", "::ffff:10.0.0.2", false)]
    [InlineData("fd00:1::1", "fd00:1::2", true)]
    [InlineData("fd00:1::1", "fd00:2::1", false)]
    public void A_client_is_an_IPv4_address_or_an_IPv6_network(string one, string other, bool isSame) => Assert.Equal(
        isSame, Connections.ClientOf(IPAddress.Parse(one)) == Connections.ClientOf(IPAddress.Parse(other)));

    private sealed class Recorded(Action onAbort) : DefaultConnectionContext
    {
        public override void Abort(ConnectionAbortedException abortReason) => onAbort();
    }
}
