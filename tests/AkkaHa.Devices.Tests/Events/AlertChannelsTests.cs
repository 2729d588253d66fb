using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Text;
using System.Text.Json.Nodes;
using AkkaHa.Devices.Events;

namespace AkkaHa.Devices.Tests.Events;

/// <summary>Mail and web hooks, each against a local test receiver.</summary>
public sealed class AlertChannelsTests : IDisposable
{
    private static readonly StoredEvent _killed = new(7, new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero), "guest-killed", "vm:100", "pve1 had to kill vm:100: “its lease has ended”", default, "");
    private static readonly HashSet<string> _kinds = [_killed.Kind];

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [UnsupportedOSPlatform("windows")]
    public async Task A_mail_goes_to_sendmail_with_its_recipients_and_the_whole_sentence()
    {
        _folder.Write("sendmail", $"#!/bin/sh\necho \"$@\" > {_folder["how"]}\ncat > {_folder["mail"]}\n");
        File.SetUnixFileMode(_folder["sendmail"], UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);

        Assert.Null(await new AlertMail("root, night@example.org", _kinds, Real.Patience, Real.Tools, _folder["sendmail"]).RaiseAsync(Real.Pve1, _killed));

        Assert.Equal("-i -t\n", await File.ReadAllTextAsync(_folder["how"]));
        var mail = await File.ReadAllTextAsync(_folder["mail"]);
        Assert.StartsWith("To: root, night@example.org\nSubject: AkkaHa on pve1: guest-killed vm:100\n", mail, StringComparison.Ordinal);
        Assert.Contains($"\n\n{_killed.Text}\n\n2026-01-02 03:04:05 UTC", mail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("204 No Content", null)]
    [InlineData("403 Forbidden", "127.0.0.1 answered with HTTP 403")]
    public async Task A_web_hook_gets_the_event_as_JSON_and_a_refusal_is_reported_without_the_address(string answer, string? problem)
    {
        using var receiver = new TcpListener(IPAddress.Loopback, 0);
        receiver.Start();
        var request = Receive(receiver, answer);
        using var alert = new AlertWebHook(new Uri($"http://{receiver.LocalEndpoint}/secret"), _kinds, Real.Patience);

        Assert.Equal(problem, await alert.RaiseAsync(Real.Pve1, _killed));

        var (head, body) = await request;
        Assert.StartsWith("POST /secret ", head, StringComparison.Ordinal);
        Assert.Equal((_killed.Kind, _killed.Subject, "pve1", $"AkkaHa on pve1: {_killed.Text}"), ((string?)body["kind"], (string?)body["subject"], (string?)body["node"], (string?)body["text"]));
    }

    [Fact]
    public async Task A_refusal_gives_the_reply_without_the_secret()
    {
        using var receiver = new TcpListener(IPAddress.Loopback, 0);
        receiver.Start();
        var request = Receive(receiver, "400 Bad Request", "no such hook:\n /hook/s3cr3t-token");
        using var alert = new AlertWebHook(new($"http://{receiver.LocalEndpoint}/hook/s3cr3t-token"), _kinds, Real.Patience);

        Assert.Equal("127.0.0.1 answered with HTTP 400: no such hook: /hook/***", await alert.RaiseAsync(Real.Pve1, _killed));
        await request;
    }

    [Theory]
    [InlineData("301 Moved Permanently", false)]
    [InlineData("308 Permanent Redirect", true)]
    public async Task A_redirect_counts_as_delivered_only_if_it_keeps_the_alert(string status, bool isDelivered)
    {
        using var receiver = new TcpListener(IPAddress.Loopback, 0);
        receiver.Start();
        using var alert = new AlertWebHook(new($"http://{receiver.LocalEndpoint}/old"), _kinds, Real.Patience);

        var raising = alert.RaiseAsync(Real.Pve1, _killed);
        await Receive(receiver, $"{status}\r\nLocation: /new");
        var (head, _) = await Receive(receiver, "200 OK");

        Assert.StartsWith(isDelivered ? "POST /new " : "GET /new ", head, StringComparison.Ordinal);
        Assert.Equal(isDelivered, await raising is null);
    }

    private static async Task<(string Head, JsonNode Body)> Receive(TcpListener receiver, string answer, string reply = "")
    {
        using var client = await receiver.AcceptTcpClientAsync();
        var stream = client.GetStream();
        using var reader = new StreamReader(stream, Encoding.UTF8);
        var head = new StringBuilder();
        var length = 0;
        while (await reader.ReadLineAsync() is { Length: > 0 } line)
        {
            head.AppendLine(line);
            if (line.StartsWith("Content-Length: ", StringComparison.OrdinalIgnoreCase))
                length = int.Parse(line["Content-Length: ".Length..]);
        }

        var body = new StringBuilder();
        while (Encoding.UTF8.GetByteCount(body.ToString()) < length)
            body.Append((char)reader.Read());
        await stream.WriteAsync(Encoding.ASCII.GetBytes(
            $"HTTP/1.1 {answer}\r\nContent-Length: {reply.Length}\r\nConnection: close\r\n\r\n{reply}"));
        return (head.ToString(), JsonNode.Parse(length > 0 ? body.ToString() : "{}")!);
    }
}
