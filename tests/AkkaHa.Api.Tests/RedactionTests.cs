using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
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

    [Theory]
    [InlineData("/v1/resources/vm:100")]
    [InlineData("/v1/found")]
    [InlineData("/v1/status")]
    [InlineData("/v1/problems")]
    [InlineData("/v1/events")]
    [InlineData("/v1/history")]
    [InlineData("/v1/resources/vm:100/explain")]
    [InlineData("/v1/resources/vm:101/explain")]
    public async Task Only_admins_get_extra_arguments_and_the_passwords_of_disks(string path)
    {
        const string Url = "iscsi://joe%s3cret@nas/iqn.2026-01.org.example:vms/1";
        const string Text = $"{Url} failed: qemu-system-x86_64: -smbios type=11,value=s3cret: no";
        var guest = Answers.Definition with
        {
            Disks = [new("san", Url)],
            Hardware = Answers.Definition.Hardware with { ExtraArguments = ["-smbios", "type=11,value=s3cret"] },
        };
        await using var api = await ServedApi.StartWithNetwork();
        api.Answer = question => Answers.To(question) switch
        {
            ResourceReply reply => reply with { Resources = [reply.Resources[0] with { Definition = guest }] },
            FoundGuestsReport => new FoundGuestsReport([new(Answers.Node, [new FoundGuest("web01", guest)])], []),
            StatusReply status => status.WithFindings([new(ProblemKinds.Other, "vm:100", Text)]),
            EventsReply reply => new EventsReply([reply.Events[0] with { Text = Text }]),
            ExplainReply reply when reply.Id == guest.Id => new ExplainReply(guest.Id, Text, "", [Text], []),
            _ => new CommandRefused(Text),
        };

        async Task<string> ReadAs(string user)
        {
            using var http = api.Guest(user);
            using var response = await http.GetAsync(new Uri(path, UriKind.Relative));
            return await response.Content.ReadAsStringAsync();
        }

        Assert.Contains("s3cret", await ReadAs("admin"), StringComparison.Ordinal);
        Assert.All([await ReadAs("viewer"), await ReadAs("operator")], text =>
        {
            Assert.DoesNotContain("s3cret", text, StringComparison.Ordinal);
            Assert.Contains("@nas/iqn", text, StringComparison.Ordinal);
        });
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
