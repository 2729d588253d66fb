using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire;

namespace AkkaHa.Api.Tests;

public sealed class RedactionTests
{
    [Theory]
    [InlineData("viewer", "")]
    [InlineData("operator", "")]
    [InlineData("admin", "password")]
    public async Task Only_admins_get_a_drivers_definition(string user, string content)
    {
        var guest = new ResourceDefinition(ResourceId.Vm(100), Guid.Empty, "web01", 64, 1, [])
        {
            Driver = new DriverDefinition("libvirt") { Content = "password" },
        };
        await using var api = await ServedApi.StartWithNetwork();
        api.Answer = question => question is ResourceQuery
            ? new ResourceReply([new ResourceRecord(guest, RequestedState.Started, ActualState.Stopped)], [], [])
            : new FoundGuestsReport([new OwnGuests(new NodeName("pve1"), [new FoundGuest("web01", guest)])], []);
        using var http = api.Guest(user);

        var resources = await Ask<ResourceReply>(http, new ResourceQuery(null));
        var found = await Ask<FoundGuestsReport>(http, FoundGuestsRequest.Instance);

        Assert.Equal(content, resources.Resources[0].Definition.Driver!.Content);
        Assert.Equal(content, found.Nodes[0].Guests[0].Definition.Driver!.Content);
    }

    private static async Task<T> Ask<T>(HttpClient http, object question)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/v1/gateway");
        request.Content = new ByteArrayContent(WireFormat.Write(question));
        request.Headers.Add("AkkaHa-Message", WireFormat.ManifestOf(question));
        using var response = (await http.SendAsync(request)).EnsureSuccessStatusCode();
        var manifest = response.Headers.GetValues("AkkaHa-Message").Single();
        return (T)WireFormat.Read(manifest, await response.Content.ReadAsByteArrayAsync());
    }
}
