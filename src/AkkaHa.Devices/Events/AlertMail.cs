using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Events;

/// <summary>Mails each event through the host's own <c>sendmail</c>, as cron does: how mail leaves the host is set there.</summary>
/// <param name="recipients">The addresses, as they stand in <c>To:</c>.</param>
/// <param name="kinds">The kinds of events that are told.</param>
/// <param name="timeout">After this sendmail is killed, and counts as failed.</param>
/// <param name="tools">Runs it.</param>
/// <param name="program">The program: every mail server brings one.</param>
internal sealed class AlertMail(string recipients, IReadOnlySet<string> kinds, TimeSpan timeout, IToolRunner tools, string program = AlertMail.Sendmail) : IAlert
{
    /// <summary>What mail servers call it.</summary>
    public const string Sendmail = "sendmail";

    /// <inheritdoc />
    public bool Tells(string kind) => kinds.Contains(kind);

    /// <inheritdoc />
    public async Task<string?> RaiseAsync(NodeName node, StoredEvent happened)
    {
        try
        {
            // -t: who gets it stands in the mail. -i: a line with a dot alone is no end.
            var result = await tools.RunAsync(new ToolCommand(program, ["-i", "-t"], timeout) { Input = Text(node, happened) }).ConfigureAwait(false);
            return result.Succeeded ? null
                : result.TimedOut ? FormattableString.Invariant($"{program} took longer than {timeout.TotalSeconds:0.#} s")
                : $"{program} failed ({result.Exit}): {result.LastWords}";
        }
        catch (ToolMissingException missing)
        {
            return missing.Message;
        }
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
