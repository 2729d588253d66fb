using System.ComponentModel;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>The output of a tool, or the reason why there is none.</summary>
internal sealed record ToolAnswer(string Output, string? Problem)
{
    /// <summary>The lines of a report, each split at <c>|</c>.</summary>
    public IEnumerable<string[]> Rows => Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
        .Select(line => line.Split('|', StringSplitOptions.TrimEntries));
}

/// <summary>Runs a tool for its output. A failure is returned, not thrown.</summary>
internal static class ToolQuestions
{
    private static readonly Dictionary<string, string?> Environment =
        new() { ["LC_ALL"] = "C", ["LANGUAGE"] = null, ["LVM_SUPPRESS_FD_WARNINGS"] = "1" };

    public static async Task<ToolAnswer> AskAsync(
        this IToolRunner tools, string program, IReadOnlyList<string> arguments, TimeSpan timeout,
        CancellationToken cancellationToken = default)
    {
        try
        {
            var command = new ToolCommand(program, arguments, timeout) { Environment = Environment };
            var result = await tools.RunAsync(command, cancellationToken).ConfigureAwait(false);
            return result.Succeeded
                ? new(result.Output, null)
                : new("", result.TimedOut ? $"{program} timed out" : result.LastWords);
        }
        catch (Exception e) when (e is ToolMissingException or Win32Exception)
        {
            return new("", e.Message);
        }
    }
}
