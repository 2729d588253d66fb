using System.Collections.Immutable;
using System.CommandLine;
using System.Net;
using AkkaHa.Cli.Assess.Hosts;
using AkkaHa.Cli.Assess.Managers;
using AkkaHa.Cli.Assess.Output;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Assess;

/// <summary><c>akkaha assess [HOST...]</c>: what the present manager would do if a host failed.</summary>
internal static class AssessCommand
{
    /// <summary>Makes it the part that runs on each host.</summary>
    public const string ServeOption = "--serve";

    public static Command Create()
    {
        var hosts = new Argument<string[]>("hosts")
        {
            Description = "Hosts that accept SSH as root. Default: this one. A manager's other hosts are found.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var shared = new Option<string[]>("--shared")
        {
            Description = "A directory that all libvirt hosts share, if its file system is not known to be shared.",
        };
        var zones = new Option<string[]>("--zone")
        {
            Description = "Hosts that fail together: NAME=HOST,HOST. Repeatable.",
        };
        var fail = new Option<string>("--fail")
        {
            Description = "The hosts or zones assumed to fail at once, comma-separated. Default: each in turn.",
        };
        var json = new Option<bool>("--json") { Description = "Print JSON instead of a table." };
        var html = new Option<string>("--html") { Description = "Also write the report to this HTML file." };
        var serve = new Option<bool>(ServeOption) { Hidden = true };
        const string Description =
            "Check whether a cluster without AkkaHa would survive a host. Changes nothing. "
            + "Exit code: 0 OK, 1 warning, 2 guests would not come back, 3 unknown.";
        var command = new Command("assess", Description) { hosts, shared, zones, fail, json, html, serve };
        command.SetAction((parsed, stop) => CommandRunner.Run(async () =>
        {
            if (parsed.GetValue(serve))
                return await ServeAsync().ConfigureAwait(false);

            var zoneMap = ZonesOf(parsed.GetValue(zones) ?? []);
            ImmutableSortedSet<NodeName> failed = [.. Names(parsed.GetValue(fail) ?? "")];
            var request = new SurveyRequest([.. (parsed.GetValue(shared) ?? []).Select(SharedDirectory)]);
            var (cluster, manager) = await ReadAsync(parsed.GetValue(hosts) ?? [], request, stop).ConfigureAwait(false);
            var now = SystemClock.Instance.GetUtcNow();
            var report = Assessment.Of(cluster with { Zones = zoneMap, Now = now }, manager, failed);

            if (parsed.GetValue(json))
                await Console.Out.WriteLineAsync(ReportJson.Of(report)).ConfigureAwait(false);
            else
                ReportText.Write(Terminal.Page, report);
            if (parsed.GetValue(html) is { } file)
                await File.WriteAllTextAsync(file, ReportHtml.Of(report), stop).ConfigureAwait(false);
            return report.ExitCode;
        }, ifFailed: HealthVerdict.Unknown));
        return command;
    }

    /// <summary>Assesses the failure of each host of this host's cluster.</summary>
    public static async Task<Report> OfOwnClusterAsync(CancellationToken stop)
    {
        using var connector = new HostConnector(new(), canAsk: false, isInstalled: true);
        var (cluster, manager) = await new ClusterReader(host => connector.ConnectAsync(host, stop), new([]), _ => { })
            .ReadAsync([Dns.GetHostName()]).ConfigureAwait(false);
        return Assessment.Of(cluster with { Now = SystemClock.Instance.GetUtcNow() }, manager, []);
    }

    public static ZoneMap ZonesOf(IEnumerable<string> options)
    {
        Dictionary<NodeName, ZoneName> labels = [];
        foreach (var option in options)
        {
            if (option.Split('=', 2) is not [var zone, [_, ..] members] || !NodeName.IsValid(zone))
                throw new FormatException($"--zone: '{option}' is not NAME=HOST,HOST.");
            foreach (var host in Names(members))
            {
                if (!labels.TryAdd(host, new(zone)))
                    throw new FormatException($"--zone: {host} is named twice.");
            }
        }

        return new(labels);
    }

    private static IEnumerable<NodeName> Names(string list) =>
        list.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(AssessedHost.NameOf);

    private static string SharedDirectory(string path) => path.TrimEnd('/') is ['/', _, ..] directory
        ? directory
        : throw new FormatException($"--shared: '{path}' is not an absolute path below /.");

    private static async Task<int> ServeAsync()
    {
        var time = SystemClock.Instance;
        await new HostInspector(new(), new ToolRunner(time), time).ServeAsync(Console.In, Console.Out)
            .ConfigureAwait(false);
        return ExitCodes.Ok;
    }

    private static async Task<(AssessedCluster, IPresentManager)> ReadAsync(
        string[] hosts, SurveyRequest request, CancellationToken stop)
    {
        List<string> named = [.. hosts.SelectMany(list => list.Split(',', StringSplitOptions.RemoveEmptyEntries))];
        // The parser takes an unknown option for a host.
        if (named.Find(host => host[0] == '-' || Uri.CheckHostName(host) == UriHostNameType.Unknown) is { } wrong)
            throw new FormatException($"'{wrong}' is not a host name, an IP address or an option of 'akkaha assess'.");
        if (named.Count == 0 && !Environment.IsPrivilegedProcess)
            throw new OperatorException("Only root can assess this host. Use sudo, or run: akkaha assess HOST...");

        // cron would mail each line of progress.
        var isWatched = !Console.IsErrorRedirected;
        using var connector = new HostConnector(new(), canAsk: isWatched && !Console.IsInputRedirected);
        var progress = isWatched ? Console.Error : TextWriter.Null;
        return await new ClusterReader(host => connector.ConnectAsync(host, stop), request, progress.WriteLine)
            .ReadAsync(named.DefaultIfEmpty(Dns.GetHostName())).ConfigureAwait(false);
    }
}
