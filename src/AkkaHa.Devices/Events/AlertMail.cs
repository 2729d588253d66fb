using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Events;

internal sealed record Mail(string To, string Subject, string Body);

/// <summary>Mails each event, through an SMTP server or else through the host's <c>sendmail</c>.</summary>
internal sealed class AlertMail(
    string recipients, IReadOnlySet<string> kinds, TimeSpan timeout, IToolRunner tools,
    string program = AlertMail.Sendmail) : IAlert
{
    public const string Sendmail = "sendmail";

    public AlertSmtp? Server { get; init; }

    public bool Tells(string kind) => kinds.Contains(kind);

    public Task<string?> RaiseAsync(NodeName node, StoredEvent happened)
    {
        var subject = $"AkkaHa on {node}: {happened.Kind} {happened.Subject}";
        var mail = new Mail(recipients, subject.ReplaceLineEndings(" "), Body(node, happened));
        // -t: read the recipients from the message. -i: a line with a single dot does not end the input.
        return Server?.SendAsync(mail)
            ?? AlertCommand.RunAsync(tools, new ToolCommand(program, ["-i", "-t"], timeout) { Input = Text(mail) });
    }

    private static string Body(NodeName node, StoredEvent happened) => string.Create(CultureInfo.InvariantCulture, $"""
        {happened.Text}

        {happened.At.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC, on {node}. Current status: akkaha status

        """);

    private static string Text(Mail mail) => $"""
        To: {mail.To}
        Subject: {mail.Subject}
        Auto-Submitted: auto-generated
        MIME-Version: 1.0
        Content-Type: text/plain; charset=UTF-8
        Content-Transfer-Encoding: 8bit

        {mail.Body}
        """;
}
