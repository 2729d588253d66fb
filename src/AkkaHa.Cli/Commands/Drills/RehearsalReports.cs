using AkkaHa.Client;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Drills;

/// <summary>Fetches, prints and exports the reports of rehearsals.</summary>
internal sealed class RehearsalReports(OperatorClient client, NodeEndpoint endpoint)
{
    private static readonly TimeSpan OptionalTimeout = TimeSpan.FromSeconds(3);

    public async Task<IReadOnlyList<RehearsalReport>> AllAsync() =>
        RehearsalAnswers.Reports(await StoredAsync().ConfigureAwait(false));

    public async Task<IReadOnlyList<ScheduledRehearsal>> SchedulesAsync() =>
        RehearsalAnswers.Schedules(await StoredAsync().ConfigureAwait(false));

    public async Task<IReadOnlyList<GuestRehearsal>> TimesAsync(ResourceId? guest = null) =>
        RehearsalAnswers.Of(await OrElseAsync(new RecoveryQuery(guest), new RecoveryReply([])).ConfigureAwait(false));

    public static Task WriteAsync(RehearsalReport report, bool json)
    {
        var hint = report.Guests.Any(guest => guest.HasScreenshot)
            ? "\nTo save the report with its screenshots, run: akkaha drill export DIRECTORY\n"
            : "";
        return json ? JsonOption.Write(report) : Console.Out.WriteAsync(RehearsalText.Markdown(report) + hint);
    }

    /// <summary>Writes a report for each run and one for all guests. Returns their number.</summary>
    public async Task<int> ExportAsync(string directory)
    {
        var reports = (await AllAsync().ConfigureAwait(false)).Where(report => report.Pending.Count == 0).ToList();
        if (reports.Count == 0)
            return 0;
        foreach (var report in reports)
            await SaveAsync($"rehearsal-{report.Id}", RehearsalText.Markdown(report), report, report.Guests)
                .ConfigureAwait(false);
        var all = RehearsalAnswers.Of(await client.Ask(endpoint, new RecoveryQuery()).ConfigureAwait(false));
        await SaveAsync("recovery-times", RehearsalText.RecoveryTimes(all), all, all).ConfigureAwait(false);
        return reports.Count + 1;

        async Task SaveAsync<T>(string name, string markdown, T json, IEnumerable<GuestRehearsal> guests)
        {
            foreach (var guest in guests.Where(guest => guest.HasScreenshot))
                markdown += $"\n## {guest.Id}\n\n{await SaveScreenshotAsync(guest, directory).ConfigureAwait(false)}\n";
            var file = Path.Combine(directory, name);
            await File.WriteAllTextAsync($"{file}.md", markdown).ConfigureAwait(false);
            await File.WriteAllTextAsync($"{file}.json", JsonOption.Text(json) + "\n").ConfigureAwait(false);
        }
    }

    /// <summary>Returns the Markdown that shows the screenshot, or says why it is missing.</summary>
    private async Task<string> SaveScreenshotAsync(GuestRehearsal guest, string directory)
    {
        try
        {
            var request =
                new ScreenshotRequest(new(guest.Rehearsal!.Value, ResourceId.Parse(guest.Id)), new(guest.Target!));
            var reply = await client.Ask(endpoint, request).ConfigureAwait(false);
            var name = RehearsalText.ScreenshotName(guest);
            SecretFile.Replace(Path.Combine(directory, name), reply.Png);
            return $"![The console of its copy]({name})";
        }
        catch (OperatorException e)
        {
            await Console.Error.WriteLineAsync($"warning: no screenshot of {guest.Id}: {e.Message}")
                .ConfigureAwait(false);
            return $"The screenshot is missing: {e.Message}";
        }
    }

    private Task<RehearsalReply> StoredAsync() => OrElseAsync(new RehearsalQuery(), new RehearsalReply([], []));

    // These only add to commands that must keep working without a CRM.
    private async Task<T> OrElseAsync<T>(IOperatorRequest<T> query, T none)
    {
        try
        {
            return await client.Ask(endpoint, query, OptionalTimeout).ConfigureAwait(false);
        }
        catch (OperatorException e)
        {
            await Console.Error.WriteLineAsync($"warning: rehearsals are not shown: {e.Message}").ConfigureAwait(false);
            return none;
        }
    }
}
