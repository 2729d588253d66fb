using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Events;

/// <summary>Tells people outside of the cluster that something needs them.</summary>
public interface IAlert
{
    /// <summary>Whether events of this kind are told.</summary>
    bool Tells(string kind);

    /// <summary>Tells one.</summary>
    /// <returns>Why it could not be told; null if it was.</returns>
    Task<string?> RaiseAsync(NodeName node, StoredEvent happened);
}

/// <summary>
/// Runs a command of the administrator's for each event: the event's kind and subject are its last two arguments, the text is on its standard input, and
/// <c>AKKAHA_NODE</c> and <c>AKKAHA_TIME</c> (ISO 8601, UTC) say which node tells it, and when it happened.
/// </summary>
/// <param name="command">The program and its arguments.</param>
/// <param name="kinds">The kinds of events that are told.</param>
/// <param name="timeout">After this the command is killed, and counts as failed.</param>
/// <param name="tools">Runs it.</param>
internal sealed class AlertCommand(IReadOnlyList<string> command, IReadOnlySet<string> kinds, TimeSpan timeout, IToolRunner tools) : IAlert
{
    /// <inheritdoc />
    public bool Tells(string kind) => kinds.Contains(kind);

    /// <inheritdoc />
    public async Task<string?> RaiseAsync(NodeName node, StoredEvent happened)
    {
        try
        {
            var result = await tools.RunAsync(new ToolCommand(command[0], [.. command.Skip(1), happened.Kind, happened.Subject], timeout)
            {
                Input = happened.Text + "\n",
                Environment = new Dictionary<string, string?>
                {
                    ["AKKAHA_NODE"] = node.Value,
                    ["AKKAHA_TIME"] = happened.At.UtcDateTime.ToString("O", CultureInfo.InvariantCulture),
                },
            }).ConfigureAwait(false);
            return result.Succeeded ? null
                : result.TimedOut ? FormattableString.Invariant($"{command[0]} took longer than {timeout.TotalSeconds:0.#} s")
                : $"{command[0]} failed ({result.Exit}): {result.LastWords}";
        }
        catch (ToolMissingException missing)
        {
            return missing.Message;
        }
    }
}
