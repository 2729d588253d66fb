using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Settings;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Diagnostics;

/// <summary>
/// Answers a <see cref="DiagnosticsRequest"/> in a running daemon. It needs no quorum. Guest definitions are left out,
/// because they hold console passwords and keys.
/// </summary>
internal sealed class NodeDiagnostics(
    Func<NodeSettings> settings, NodeGateway gateway, IToolRunner tools, TimeProvider time)
{
    private const int MaxEvents = 2000;

    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(8);

    public async Task<object> AnswerAsync(DiagnosticsRequest request)
    {
        if (request.Text is { } text)
            return new DiagnosticsReply(new SecretFilter(settings()).Apply(text));
        var report = new HostReport(settings(), tools);
        var status = AskAsync(StatusRequest.Instance);
        var events = AskAsync(new EventsRequest(0, MaxEvents) { From = DateTimeOffset.UnixEpoch });
        var journal = ServiceUnit.OwnName() is { } unit ? report.JournalAsync(unit) : Task.FromResult<string[]>([]);
        await report.AddVersionsAndSettingsAsync().ConfigureAwait(false);
        report.Add("clock", [$"{time.GetUtcNow():O}"]);
        report.Add("status", Lines<StatusReply>(await status.ConfigureAwait(false), StatusLines));
        report.Add("problems", Lines<StatusReply>(await status.ConfigureAwait(false), ProblemLines));
        report.Add(
            "events", Lines<EventsReply>(await events.ConfigureAwait(false), reply => reply.Events.Select(Line)));
        report.Add("log", await journal.ConfigureAwait(false) is [_, ..] lines ? lines : gateway.RecentLog.Lines);
        return new DiagnosticsReply(report.Finish());
    }

    private static IEnumerable<string> Lines<T>(object reply, Func<T, IEnumerable<string>> lines) =>
        reply is T expected ? lines(expected) : [$"(not available: {(reply as CommandRefused)?.Reason})"];

    private static IEnumerable<string> StatusLines(StatusReply status) =>
    [
        FormattableString.Invariant($"{status.Votes} of {status.ExpectedVotes} votes, entry {status.CommittedIndex}, ")
            + (status.IsStale ? $"stale: {status.WaitsFor}" : $"CRM on {status.CrmNode} in epoch {status.Epoch}"),
        $"hypervisor: {status.Hypervisor}",
        .. status.Nodes.Select(
            n => $"{n.Name} {n.Condition}{(n.IsReachable ? "" : " unreachable")} {n.Fence} {n.Reason}"),
        .. status.Resources.Select(r => $"{r.Id} '{r.Name}' requested {r.Requested}, {r.Actual} {r.Node} {r.Reason}"),
        .. status.Incidents.Select(i => $"incident {i.Subject}: {i.Text}"),
    ];

    private static IEnumerable<string> ProblemLines(StatusReply status) =>
        ProblemList.Of(status).Select(problem => $"{problem.Kind.Name} {problem.Subject}: {problem.Text}");

    private static string Line(EventRecord e) =>
        $"{e.At.UtcDateTime:O} {e.Kind} {e.Subject} {e.Text}{(e.By.Length > 0 ? $" [{e.By}]" : "")}";

    private async Task<object> AskAsync(object query)
    {
        try
        {
            return await gateway.AskAsync(query, QueryTimeout, CancellationToken.None).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return new CommandRefused("the query timed out");
        }
    }
}
