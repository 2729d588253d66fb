using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Settings;
using Spectre.Console;

namespace AkkaHa.Operator;

/// <summary>Runs a command's action, and turns an error into a message on standard error and an exit code.</summary>
internal static class CommandRunner
{
    /// <summary>Standard error without wrapping or markup in messages.</summary>
    private static TextWriter Error => Console.Error;

    /// <param name="action">The command.</param>
    /// <param name="ifFailed">The exit code for every error; null for the usual codes.</param>
    public static async Task<int> Run(Func<Task<int>> action, int? ifFailed = null)
    {
        try
        {
            return await action().ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            await Error.WriteLineAsync("interrupted").ConfigureAwait(false);
            return ifFailed ?? ExitCodes.Failed;
        }
        catch (Exception e) when (e is SettingsException or FormatException or OperatorException { IsInputWrong: true })
        {
            await Error.WriteLineAsync(Printable.Lines(e.Message)).ConfigureAwait(false);
            return ifFailed ?? ExitCodes.BadInput;
        }
        catch (Exception e) when (e is InvalidOperationException or IOException or UnauthorizedAccessException
            or ToolMissingException or OperatorException or StateException)
        {
            await Error.WriteLineAsync(Printable.Lines(e.Message)).ConfigureAwait(false);
            return ifFailed ?? ExitCodes.Failed;
        }
        catch (Exception e) when (e is not DotNetNeededException)
        {
            await Error.WriteLineAsync(Unexpected(e)).ConfigureAwait(false);
            return ifFailed ?? ExitCodes.Failed;
        }
    }

    private static string Unexpected(Exception error)
    {
        // Under systemd nobody can repeat the run, so the journal gets the details at once.
        var wantsDetails = Environment.GetEnvironmentVariable("AKKAHA_DEBUG") == "1"
            || Environment.GetEnvironmentVariable("SYSTEMD_EXEC_PID") == $"{Environment.ProcessId}";
        return wantsDetails
            ? error.ToString()
            : $"Unexpected error: {error.GetBaseException().Message}{Environment.NewLine}"
                + "Run the command again with AKKAHA_DEBUG=1 to get details for a bug report.";
    }

    /// <summary>A table no wider than the terminal. Long cells wrap.</summary>
    public static Table Table(params string[] columns)
    {
        var table = new Table().Border(TableBorder.Simple).Collapse();
        // All columns may wrap. A no-wrap column would squeeze the others out.
        foreach (var column in columns)
            table.AddColumn(new TableColumn(column));
        return table;
    }

    /// <summary>
    /// Writes remarks about a table's rows below it, where they have the full width. Identical remarks are merged.
    /// </summary>
    public static void WriteRemarks(this IAnsiConsole console, IEnumerable<(string About, string Text)> remarks)
    {
        foreach (var same in remarks.Where(remark => remark.Text.Length > 0).GroupBy(remark => remark.Text, remark => remark.About))
            console.MarkupLineInterpolated($"[bold]{string.Join(", ", same)}:[/] {Printable.Line(same.Key)}");
    }

    /// <summary>Adds a row of plain text, with any markup escaped.</summary>
    public static void AddText(this Table table, params IEnumerable<string> cells) =>
        table.AddRow([.. cells.Select(Printable.Line).Select(Markup.Escape)]);
}
