using System.Collections.Immutable;
using System.CommandLine;
using AkkaHa.Cli.Setup;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Node;
using AkkaHa.Node.Checks;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Doctor;

/// <summary><c>akkaha doctor</c>: checks this host and its cluster for obstacles to high availability.</summary>
internal static class DoctorCommand
{
    public static Command Create()
    {
        var config = ConfigOption.Create();
        const string Description =
            "Check networks, tools, fencing and spare capacity. Changes nothing; exit code 1 if there is a problem.";
        var report = new Option<FileInfo?>("--report")
        {
            Description = "Write the findings to this new file for a bug report, with the versions, settings, "
                + "problems, events and logs of all reachable nodes, but no secrets. Exit code 0 if it was written.",
        };
        var brief = new Option<bool>("--brief") { Description = "Show only what needs action, and count the rest." };
        var doctor = new Command("doctor", Description) { config, report, brief };
        doctor.SetAction((parsed, _) => CommandRunner.Run(() =>
        {
            var settings = SettingsReader.ReadFile(parsed.GetValue(config)!.FullName);
            return parsed.GetValue(report) is { } file
                ? new BugReport(settings).WriteAsync(file, output => Run(settings, output))
                : Run(settings, Console.Out, parsed.GetValue(brief));
        }));
        return doctor;
    }

    private static IEnumerable<Finding> Records(NodeSettings settings) =>
        from storage in settings.Storages.Values.Select(s => s.Definition)
        where storage is { KeepsRecords: false, IsShared: true, RecordsIn: null } && !settings.Self.IsArbiter
        select new Finding(
            false,
            $"Disks on '{storage.Name}' have no ownership records, so only fencing and the state log prevent a second writer. "
            + $"akkaha.storage.{storage.Name}.records-in can name a shared storage with files, or a Ceph pool, for them.");

    private static async Task<int> Run(NodeSettings settings, TextWriter output, bool isBrief = false)
    {
        var networks = Networks(settings);
        var fencing = await FenceCheck.Run(settings).ConfigureAwait(false);
        var spare = await SpareCheck.Run(settings).ConfigureAwait(false);
        var (host, cluster) = (settings.SetupHost(), new ClusterQueries(settings));
        IReadOnlyList<Finding> findings =
        [
            .. networks, .. await Task.WhenAll(Tools(settings)).ConfigureAwait(false),
            .. Node(settings, fencing), .. Records(settings),
            .. await Drivers(settings, driver => driver.CheckSettingsAsync(host)).ConfigureAwait(false),
            .. fencing,
            .. await Drivers(settings, driver => driver.CheckGuestsAsync(host, cluster)).ConfigureAwait(false),
            .. spare,
            .. await ProblemCheck.Run(cluster).ConfigureAwait(false),
            .. await AuthorityCheck.RunAsync(settings, cluster).ConfigureAwait(false),
            .. await Drivers(settings, driver => driver.CheckPlatformAsync(host, cluster)).ConfigureAwait(false),
            .. ToleranceCheck.Run(settings), .. await HoldFindings.RunAsync(settings).ConfigureAwait(false),
            .. await PanicCheck.RunAsync(settings).ConfigureAwait(false),
            .. StorageFailoverCheck.Run(settings), .. await SanCheck.RunAsync(settings).ConfigureAwait(false),
        ];
        foreach (var finding in findings.Distinct().Where(finding => finding.IsProblem || !isBrief))
        {
            await output.WriteLineAsync(
                $"{(finding.IsProblem ? "!!" : finding.IsOpen ? "??" : "ok")}  {finding.Text}").ConfigureAwait(false);
        }
        var checklist = new Checklist(settings, new ToolRunner(SystemClock.Instance), SystemClock.Instance);
        var (minimum, production) = await checklist.RunAsync(
            fencing.FirstOrDefault(finding => finding.IsProblem)?.Text,
            spare.Any(finding => finding.IsOpen) ? Checklist.NoAnswer : spare.FirstOrDefault(f => f.IsProblem)?.Text,
            await Drills(cluster).ConfigureAwait(false)).ConfigureAwait(false);
        await Write(output, "Minimum requirements", "!!", minimum, showsMet: !isBrief).ConfigureAwait(false);
        if (isBrief)
        {
            var advice = findings.Distinct().Count(finding => finding is { IsOpen: true, IsProblem: false })
                + production.Count(point => point.Problem is not null);
            await output.WriteLineAsync($"Points of advice before production: {advice}. To read them: akkaha doctor")
                .ConfigureAwait(false);
        }
        else
        {
            await Write(output, "Production checklist", "--", production, showsMet: true).ConfigureAwait(false);
        }

        var hasProblem = findings.Any(f => f.IsProblem) || minimum.Exists(p => p.Problem is not null);
        return hasProblem ? ExitCodes.Failed : ExitCodes.Ok;
    }

    private static async Task<DrillReply?> Drills(ClusterQueries cluster)
    {
        try
        {
            return await cluster.Ask((client, node) => client.Ask(node, DrillQuery.Instance)).ConfigureAwait(false);
        }
        catch (ClusterQueryException)
        {
            return null;
        }
    }

    private static async Task Write(
        TextWriter output, string title, string mark, ImmutableList<ReadinessPoint> points, bool showsMet)
    {
        await output.WriteLineAsync(
            $"{Environment.NewLine}{title}: {points.Count(p => p.Problem is null)} of {points.Count}")
            .ConfigureAwait(false);
        foreach (var point in points.Where(point => showsMet || point.Problem is not null))
        {
            await output.WriteLineAsync(point.Problem is { } why
                ? $"{mark}  {point.Name}: {why}.{Environment.NewLine}      {point.Remedy}"
                : $"ok  {point.Name}").ConfigureAwait(false);
        }
    }

    private static IReadOnlyList<Finding> Networks(NodeSettings settings)
    {
        var uses = new List<(string, string)> { (NetworkUses.Cluster, settings.Self.Host) };
        if (settings.Self.SecondAddress is { } second)
            uses.Add((NetworkUses.SecondLink, second.ToString()));
        IReadOnlyList<Finding> missing = [];
        if (!settings.Self.IsArbiter)
        {
            try
            {
                uses.Add((NetworkUses.Migration, settings.Network.MigrationHost(settings.Self)));
            }
            catch (InvalidOperationException e)
            {
                missing = [new Finding(true, e.Message)];
            }
        }

        return [.. NetworkCheck.Run(uses, settings.Nodes.Values.All(n => n.SecondAddress is not null)), .. missing];
    }

    private static IEnumerable<Task<Finding>> Tools(NodeSettings settings)
    {
        foreach (var driver in settings.OwnDrivers)
        {
            if (driver.Setup.ProgramPurpose is { } purpose)
                yield return Tool(driver.Program(settings.ForDrivers)!, "--version", purpose);
        }

        if (settings.Self.SecondAddress is not null)
            yield return Tool("ip", "-V", "routes traffic over the second link");
    }

    private static IEnumerable<Finding> Node(NodeSettings settings, IReadOnlyList<Finding> fencing)
    {
        var tools = new ToolRunner(SystemClock.Instance);
        var check = new NodeCheck(settings, new DeviceFactory(SystemClock.Instance, tools), tools, SystemClock.Instance);
        if (check.Fencing() is { } gap)
            yield return new Finding(true, gap);
        else if (!fencing.Any(finding => finding.IsProblem || finding.IsOpen))
            yield return new Finding(false, "Every node that runs guests can be fenced.");
        foreach (var problem in check.CertificateProblems().Union(check.CertificateWarnings()))
            yield return new Finding(true, problem);
    }

    private static async Task<List<Finding>> Drivers(
        NodeSettings settings, Func<DriverSetup, Task<IEnumerable<Finding>>> check)
    {
        List<Finding> findings = [];
        foreach (var driver in settings.OwnDrivers)
            findings.AddRange(await check(driver.Setup).ConfigureAwait(false));
        return findings;
    }

    private static async Task<Finding> Tool(string program, string versionOption, string what)
    {
        if (ToolPath.Find(program) is not { } path)
            return new Finding(true, $"{program}, which {what}, is not installed.");
        var command = new ToolCommand(path, [versionOption], TimeSpan.FromSeconds(30));
        var result = await new ToolRunner(SystemClock.Instance).RunAsync(command).ConfigureAwait(false);
        return result.Succeeded
            ? new Finding(false, $"{path} {what}.")
            : new Finding(true, $"{path}, which {what}, does not work: {result.LastWords}");
    }
}
