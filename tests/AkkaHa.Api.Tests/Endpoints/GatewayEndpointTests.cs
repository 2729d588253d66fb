using System.Net;
using AkkaHa.Client;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire;

namespace AkkaHa.Api.Tests.Endpoints;

public sealed class GatewayEndpointTests
{
    [Fact]
    public async Task A_CLI_message_reaches_the_gateway_and_its_reply_is_returned()
    {
        await using var api = await ServedApi.Start();
        api.Answer = _ => new CommandRefused("not today");
        using var response = await api.Send(new ExplainRequest(ResourceId.Vm(100)), ("AkkaHa-Timeout", "2500"));
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        var answer = WireFormat.Read(Assert.Single(response.Headers.GetValues("AkkaHa-Message")), await response.Content.ReadAsByteArrayAsync());
        Assert.Equal(new CommandRefused("not today"), answer);
        Assert.Equal(new ExplainRequest(ResourceId.Vm(100)), Assert.Single(api.Asked));
        Assert.Equal(TimeSpan.FromMilliseconds(2500), api.Timeout);
    }

    [Theory]
    [InlineData("alice@desk", "alice@desk")]
    [InlineData("", null)]
    public async Task A_local_command_is_attributed_to_the_name_it_carries_or_else_to_the_calling_user(string claimed, string? recorded)
    {
        await using var api = await ServedApi.Start();
        api.Answer = _ => new CommandAccepted(7);
        using var response = await api.Send(new Submit(new ClearError(ResourceId.Vm(100))) { By = claimed });
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Equal(recorded ?? $"{Environment.UserName}@{Environment.MachineName}", Assert.IsType<Submit>(Assert.Single(api.Asked)).By);
    }

    [Fact]
    public async Task A_message_between_nodes_is_rejected()
    {
        await using var api = await ServedApi.Start();
        using var response = await api.Send(VotersRequest.Instance);
        Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
        Assert.Equal(
            "VotersRequest is not an operator command", (await response.Content.ReadFromJsonAsync<Refusal>())!.Reason);
        Assert.Empty(api.Asked);
    }

    [Theory]
    [InlineData("op.unheard-of", new byte[0])]
    [InlineData("op.explain?", new byte[] { 1, 2, 3 })]
    [InlineData("op.explain?", new byte[0])]
    public async Task A_body_that_is_not_a_message_is_rejected(string manifest, byte[] body)
    {
        await using var api = await ServedApi.Start();
        using var response = await api.Send(manifest, body);
        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.StartsWith($"the message '{manifest}' cannot be read: ", (await response.Content.ReadFromJsonAsync<Refusal>())!.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unresponsive_node_causes_a_gateway_timeout()
    {
        await using var api = await ServedApi.Start();
        api.Answer = _ => throw new TimeoutException();
        using var response = await api.Send(StatusRequest.Instance, ("AkkaHa-Timeout", "1500"));
        Assert.Equal(HttpStatusCode.GatewayTimeout, response.StatusCode);
        Assert.StartsWith("the node did not answer within 1.5 s", (await response.Content.ReadFromJsonAsync<Refusal>())!.Reason, StringComparison.Ordinal);
    }
}
