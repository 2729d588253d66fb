using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Protocol.Operator;
using Spectre.Console;

namespace AkkaHa.Operator;

/// <summary>Formats the cluster status for a terminal.</summary>
internal static class StatusText
{
    // A hypervisor's error can fill a screen. It names the guest first and the cause last, so the middle is cut.
    private const int LongestReason = 220;
    private const int ReasonEnd = 120;

    public static void Write(IAnsiConsole console, StatusReply status)
    {
        var quorum = string.Create(CultureInfo.InvariantCulture, $"{status.Votes} of {status.ExpectedVotes} votes");
        if (!status.IsQuorate && 2 * status.Votes > status.ExpectedVotes)
            quorum += $" answer, but {status.AnsweredBy} is in no cluster with them";
        console.MarkupLineInterpolated(
            $"[bold]{(status.IsQuorate ? "quorate" : "NO QUORUM")}[/] ({quorum}); CRM {status.CrmNode?.Value ?? "none"}; answered by {status.AnsweredBy}");
        if (status.IsStale)
        {
            console.MarkupLineInterpolated(
                $"[yellow]stale:[/] this is the last state known to {status.AnsweredBy}; it may have changed");
        }
        if (status.WaitsFor.Length > 0)
            console.MarkupLineInterpolated($"[yellow]waits:[/] {status.WaitsFor}");
        var hasZones = status.Nodes.Exists(node => node.Zone is not null);
        string[] Row(string zone, params string[] cells) => hasZones ? [zone, .. cells] : cells;
        var nodes = CommandRunner.Table(Row("zone", "node", "condition", "member"));
        foreach (var node in status.Nodes)
        {
            nodes.AddText(Row(
                node.Zone?.Value ?? "-", $"{node.Name}{(node.IsCrm ? " (CRM)" : "")}", node.Condition,
                !node.IsMember ? "no" : node.IsReachable ? "yes" : "unreachable"));
        }

        console.Write(nodes);
        console.WriteRemarks(status.Nodes.SelectMany(n => new[]
        {
            (n.Name.Value, n.Reason),
            (n.Condition == "offline" ? n.Name.Value : $"fencing of {n.Name}", n.Fence),
        }));
        if (!status.Resources.IsEmpty)
        {
            var resources = CommandRunner.Table("resource", "name", "requested", "actual", "node");
            foreach (var resource in status.Resources)
            {
                resources.AddText(
                    resource.Id.ToString(), resource.Name, resource.Requested, resource.ShownState,
                    resource.Node?.Value ?? "-");
            }
            console.Write(resources);
            console.WriteRemarks(status.Resources.Select(r => (GuestTitles.Of(r.Id, r.Name), Short(r))));
            var verdicts = status.Resources.Select(r => r.ShownVerdict).OfType<GuestVerdict>();
            foreach (var line in VerdictText.Summary([.. verdicts]))
                console.WriteLine(line);
        }

        if (status.ShutdownPolicy is { } policy)
            console.WriteLine($"shutdown policy: {policy.Word()}");
        if (status.Nodes.FindAll(node => node.UnmanagedGuests > 0) is [_, ..] hosts)
        {
            var counts = string.Join(", ", hosts.Select(node => $"{node.UnmanagedGuests} on {node.Name}"));
            console.WriteLine($"unmanaged guests, which do not fail over: {counts}. 'akkaha add' lists them");
        }

        var problems = ProblemList.Of(status);
        var notes = problems.Where(problem => problem is { Kind.IsState: false, MutedUntil: null });
        var remarks = status.Resources.Select(guest => $"{GuestTitles.Of(guest.Id, guest.Name)}: {guest.Reason}");
        foreach (var text in notes.Select(problem => problem.Text).Except(remarks))
            console.MarkupLineInterpolated($"[yellow]note:[/] {text}");
        var muted = problems.Where(problem => problem.MutedUntil is not null).DistinctBy(problem => problem.Key).ToList();
        foreach (var problem in muted)
            console.WriteLine($"muted: {problem.Kind.Name} {problem.Subject}, until {problem.MutedUntil:u}");
        foreach (var incident in status.Incidents)
            console.MarkupLineInterpolated($"[red]incident[/] {incident.Index} {incident.Subject}: {incident.Text}");
        if (ProblemList.IsAllWell(status))
            console.MarkupLine("[green]all is well[/]");
        foreach (var step in NextSteps.Of(status))
        {
            // Keep each command on one line, so that it can be copied.
            var isLong = $"next: {step.Command}   # {step.Why}".Length > console.Profile.Width;
            console.MarkupLineInterpolated($"[bold]next:[/] {step.Command}{(isLong ? "\n     " : "  ")} # {step.Why}");
        }
    }

    private static string Short(ResourceStatus resource) => resource.Reason.Length <= LongestReason
        ? resource.Reason
        : $"{Beginning(resource.Reason)} … {End(resource.Reason)} (details: akkaha explain {resource.Id})";

    // Cuts at a word boundary, if there is one.
    private static string Beginning(string text) =>
        text[..(LongestReason - ReasonEnd)] is var part && part.LastIndexOf(' ') is > 0 and var end
            ? part[..end].TrimEnd()
            : part;

    private static string End(string text) =>
        text[^ReasonEnd..] is var part && part.IndexOf(' ') is >= 0 and < ReasonEnd - 1 and var start
            ? part[(start + 1)..].TrimStart()
            : part;
}
