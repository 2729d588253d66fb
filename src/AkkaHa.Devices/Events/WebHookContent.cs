using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Events;

/// <summary>
/// Formats an alert for the service that a URL belongs to. A JSON body always has AkkaHa's own keys, because a workflow
/// behind such a URL may read them.
/// </summary>
internal static partial class WebHookContent
{
    // Discord refuses a longer message, and ntfy turns one of twice that size into an attachment.
    private const int MaxChatLength = 2000;

    private enum Service
    {
        Other,
        Discord,
        Gotify,
        Ntfy,
        Slack,
        Teams,
    }

    public static HttpContent For(Uri address, NodeName node, StoredEvent alert)
    {
        var text = $"AkkaHa on {node}: {alert.Text}";
        var service = ServiceOf(address);
        if (service == Service.Ntfy)
            return new StringContent(Shortened(text), Encoding.UTF8, "text/plain");
        var body = new JsonObject
        {
            ["text"] = service == Service.Slack ? WithoutSlackMarkup(text) : text,
            ["node"] = node.Value,
            ["kind"] = alert.Kind,
            ["subject"] = alert.Subject,
            ["time"] = alert.At.UtcDateTime.ToString("O", CultureInfo.InvariantCulture),
            ["cluster"] = alert.Cluster,
            ["severity"] = alert.Severity.Word(),
            ["key"] = alert.Key,
        };
        switch (service)
        {
            case Service.Discord:
                body["content"] = Shortened(DiscordMarkup().Replace(text, @"\$0"));
                body["allowed_mentions"] = new JsonObject { ["parse"] = new JsonArray() };
                break;
            case Service.Gotify:
                body["title"] = $"AkkaHa on {node}";
                body["message"] = alert.Text;
                break;
            case Service.Teams:
                body["type"] = "message";
                body["attachments"] = new JsonArray(AdaptiveCard(text));
                break;
        }

        return new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json");
    }

    private static Service ServiceOf(Uri address)
    {
        bool IsIn(params string[] domains) =>
            domains.Any(domain => $".{address.Host}".EndsWith($".{domain}", StringComparison.Ordinal));
        bool HasPathEnd(string end) => address.AbsolutePath.EndsWith(end, StringComparison.Ordinal);
        bool HasParameter(params string[] names) =>
            address.Query.TrimStart('?').Split('&').Any(pair => names.Contains(pair.Split('=')[0]));

        // With a template, ntfy itself takes the message from the JSON.
        var isNtfy = address.Host.StartsWith("ntfy.", StringComparison.Ordinal)
            && !HasParameter("tpl", "template", "x-template");
        return isNtfy ? Service.Ntfy
            : IsIn("discord.com", "discordapp.com") && !HasPathEnd("/slack") ? Service.Discord
            : IsIn("hooks.slack.com") ? Service.Slack
            : IsIn("logic.azure.com", "api.powerplatform.com") ? Service.Teams
            : HasPathEnd("/message") && HasParameter("token") ? Service.Gotify
            : Service.Other;
    }

    // Unlike a TextBlock, a TextRun is not read as Markdown.
    private static JsonObject AdaptiveCard(string text) => new()
    {
        ["contentType"] = "application/vnd.microsoft.card.adaptive",
        ["content"] = new JsonObject
        {
            ["type"] = "AdaptiveCard",
            ["version"] = "1.2",
            ["body"] = new JsonArray(new JsonObject
            {
                ["type"] = "RichTextBlock",
                ["inlines"] = new JsonArray(new JsonObject { ["type"] = "TextRun", ["text"] = text }),
            }),
        },
    };

    private static string WithoutSlackMarkup(string text) => text
        .Replace("&", "&amp;", StringComparison.Ordinal)
        .Replace("<", "&lt;", StringComparison.Ordinal)
        .Replace(">", "&gt;", StringComparison.Ordinal);

    private static string Shortened(string text)
    {
        if (text.Length <= MaxChatLength)
            return text;
        var kept = text[..(MaxChatLength - 1)];
        return $"{(char.IsHighSurrogate(kept[^1]) ? kept[..^1] : kept)}…";
    }

    [GeneratedRegex(@"[\\*_~`|<>\[\]]")]
    private static partial Regex DiscordMarkup();
}
