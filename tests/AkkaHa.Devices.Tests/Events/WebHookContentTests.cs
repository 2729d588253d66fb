using System.Text.Json.Nodes;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Events;

namespace AkkaHa.Devices.Tests.Events;

/// <summary>Only the request's body is built; nothing is sent.</summary>
[Trait("Tier", "Quick")]
public sealed class WebHookContentTests
{
    private const string Alert = "my_db <!here> is down";
    private const string Text = $"AkkaHa on pve1: {Alert}";

    [Theory]
    [InlineData("https://chat.example.org/hook", "text", Text)]
    [InlineData("https://hooks.slack.com/services/a", "text", "AkkaHa on pve1: my_db &lt;!here&gt; is down")]
    [InlineData("https://discord.com/api/webhooks/1/a", "content", @"AkkaHa on pve1: my\_db \<!here\> is down")]
    [InlineData("https://push.example.org/message?token=a", "message", Alert)]
    [InlineData("https://a.logic.azure.com/workflows/a", "attachments/0/content/body/0/inlines/0/text", Text)]
    [InlineData("https://ntfy.sh/a?tpl=1&m={{.text}}", "text", Text)]
    public async Task Each_service_gets_the_text_in_its_own_field_and_the_usual_keys(string url, string path, string text)
    {
        var body = JsonNode.Parse(await BodyFor(url))!;

        var field = path.Split('/').Aggregate(body, (node, step) => (int.TryParse(step, out var i) ? node[i] : node[step])!);
        Assert.Equal(text, (string?)field);
        Assert.Equal(["text", "node", "kind", "subject", "time"], body.AsObject().Select(member => member.Key).Take(5));
        Assert.Equal("lab critical problem/vm:100", $"{body["cluster"]} {body["severity"]} {body["key"]}");
    }

    [Fact]
    public async Task Ntfy_gets_plain_text() => Assert.Equal(Text, await BodyFor("https://ntfy.sh/a"));

    [Fact]
    public async Task Discord_gets_at_most_2000_characters_and_notifies_nobody_by_name()
    {
        var body = JsonNode.Parse(await BodyFor("https://discord.com/api/webhooks/1/a", new string('x', 3000)))!;

        Assert.Equal(2000, ((string)body["content"]!).Length);
        Assert.Empty(body["allowed_mentions"]!["parse"]!.AsArray());
    }

    private static async Task<string> BodyFor(string url, string text = Alert)
    {
        var alert = new StoredEvent(1, DateTimeOffset.UnixEpoch, "problem", "vm:100", text, default, "")
        { Cluster = "lab", Severity = Severity.Critical };
        using var content = WebHookContent.For(new Uri(url), Real.Pve1, alert);
        return await content.ReadAsStringAsync();
    }
}
