using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Events;

/// <summary>Mails each event through the host's <c>sendmail</c>, as cron does. The host configures delivery.</summary>
internal sealed class AlertMail(
    string recipients, IReadOnlySet<string> kinds, TimeSpan timeout, IToolRunner tools,
    string program = AlertMail.Sendmail) : IAlert
{
    public const string Sendmail = "sendmail";

    public bool Tells(string kind) => kinds.Contains(kind);

    public Task<string?> RaiseAsync(NodeName node, StoredEvent happened)
    {
        // -t: read the recipients from the message. -i: a line with a single dot does not end the input.
        var command = new ToolCommand(program, ["-i", "-t"], timeout) { Input = Text(node, happened) };
        return AlertCommand.RunAsync(tools, command);
    }

    private string Text(NodeName node, StoredEvent happened) => string.Create(CultureInfo.InvariantCulture, $"""
        To: {recipients}
        Subject: AkkaHa on {node}: {happened.Kind} {happened.Subject}
        Auto-Submitted: auto-generated
        MIME-Version: 1.0
        Content-Type: text/plain; charset=UTF-8
        Content-Transfer-Encoding: 8bit

        {happened.Text}

        {happened.At.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC, on {node}. Current status: akkaha status

        """);
}
