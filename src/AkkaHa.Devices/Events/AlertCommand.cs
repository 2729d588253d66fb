using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Events;

/// <summary>Notifies people outside the cluster of events that need attention.</summary>
internal interface IAlert
{
    /// <summary>Whether events of this kind are sent.</summary>
    bool Tells(string kind);

    /// <summary>Sends one event.</summary>
    /// <returns>Null on success, or else the reason.</returns>
    Task<string?> RaiseAsync(NodeName node, StoredEvent happened);
}

/// <summary>
/// Runs an administrator's command for each event. The event's kind and subject are the last two arguments, and its
/// text is on standard input. <c>AKKAHA_NODE</c> is the reporting node, and <c>AKKAHA_TIME</c> the event's time (ISO
/// 8601, UTC).
/// </summary>
internal sealed class AlertCommand(
    IReadOnlyList<string> command, IReadOnlySet<string> kinds, TimeSpan timeout, IToolRunner tools) : IAlert
{
    public bool Tells(string kind) => kinds.Contains(kind);

    public Task<string?> RaiseAsync(NodeName node, StoredEvent happened) =>
        RunAsync(tools, new ToolCommand(command[0], [.. command.Skip(1), happened.Kind, happened.Subject], timeout)
        {
            IsOutputLog = true,
            Input = happened.Text + "\n",
            Environment = new Dictionary<string, string?>
            {
                ["AKKAHA_NODE"] = node.Value,
                ["AKKAHA_CLUSTER"] = happened.Cluster,
                ["AKKAHA_SEVERITY"] = happened.Severity.Word(),
                ["AKKAHA_KEY"] = happened.Key,
                ["AKKAHA_TIME"] = happened.At.UtcDateTime.ToString("O", CultureInfo.InvariantCulture),
            },
        });

    /// <returns>Null on success, or else the reason.</returns>
    public static async Task<string?> RunAsync(IToolRunner tools, ToolCommand call)
    {
        try
        {
            var result = await tools.RunAsync(call).ConfigureAwait(false);
            return result.Succeeded ? null
                : result.TimedOut
                    ? FormattableString.Invariant($"{call.Program} took longer than {call.Timeout.TotalSeconds:0.#} s")
                : $"{call.Program} failed ({result.Exit}): {result.LastWords}";
        }
        catch (ToolMissingException missing)
        {
            return missing.Message;
        }
    }
}
