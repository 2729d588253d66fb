using System.Xml.Linq;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Inventory.Pacemaker;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Pacemaker;

/// <summary>
/// Takes guests over from Pacemaker. Each is adopted only after Pacemaker has released it on every host's disk. Its
/// resource stays in the CIB: Pacemaker would stop one that is deleted, and the way back needs it.
/// </summary>
/// <param name="steps">Reaches the hosts and the daemons.</param>
/// <param name="secrets">The directory of the nodes' secrets.</param>
internal sealed class PacemakerSwitch(PacemakerSteps steps, string secrets)
{
    private const string Repeat = "To continue, repeat: akkaha pacemaker switch-over";
    private const string Watchdog = "akkaha pacemaker watchdog";
    private const string AwaitIdle = "crm_resource --wait --timeout 120s";

    // The checks need distinct ids, and none of a managed guest.
    private const int HighestNumber = 999_999_999;

    /// <summary>Prints the plan, and carries it out if <paramref name="confirm"/> agrees.</summary>
    public async Task Run(Func<Task<bool>> confirm)
    {
        var cib = await steps.ReadCib().ConfigureAwait(false);
        var status = await steps.Ask(StatusRequest.Instance).ConfigureAwait(false);
        if ((PacemakerObstacle(cib) ?? OwnObstacle(cib, status)) is { } obstacle)
            throw ClusterSteps.Refusal(obstacle);
        var files = await steps.ReadFiles(cib).ConfigureAwait(false);
        var (guests, selection) = await Find(cib, files).ConfigureAwait(false);
        var plan = new SwitchPlan(
            cib, GuestImport.Judge(cib, guests, await Readiness(guests).ConfigureAwait(false)),
            new(cib, steps.NameOf, steps.Settings.FenceLevels.Keys.ToHashSet()),
            await WatchdogObstacle(cib).ConfigureAwait(false));
        var ids = plan.Ids(selection);
        foreach (var line in plan.Lines(ids, steps.NameOf))
            steps.Print(Printable.Line(line));
        if (PlanObstacle(plan, status) is { } flaw)
            throw ClusterSteps.Refusal(flaw);
        await AddDevices(plan.Fences, isDryRun: true).ConfigureAwait(false);
        if (!await confirm().ConfigureAwait(false))
            return;

        await ClusterSteps.Continuable(() => Prepare(plan), $"Each guest keeps its present manager. {Repeat}")
            .ConfigureAwait(false);
        await ClusterSteps.Continuable(
            async () =>
            {
                await Release(plan).ConfigureAwait(false);
                await Adopt(plan, files, ids).ConfigureAwait(false);
                if (plan.WhyPacemakerStays is null)
                    await StopPacemaker(plan, status).ConfigureAwait(false);
            },
            $"Guests keep running, but may be unprotected. {Repeat}").ConfigureAwait(false);
        steps.Print($"AkkaHa manages {plan.Taken.Count} of Pacemaker's {guests.Count} guests now. See: akkaha status");
    }

    /// <summary>Whether an earlier run has begun to stop Pacemaker.</summary>
    private static bool IsStopping(Cib cib) => cib.IsInMaintenance && cib.Guests.All(guest => guest.IsReleased);

    private static string? PacemakerObstacle(Cib cib) =>
        !cib.Guests.Any() ? "Pacemaker has no VirtualDomain resource."
        : IsStopping(cib) ? null
        : cib.IsInMaintenance ? "Pacemaker is in maintenance mode. End that first."
        : cib.Nodes.FirstOrDefault(node => !node.IsOnline) is { } missing
            ? $"Pacemaker does not run on {missing.Name}, which could return and start a guest. Start it there."
        : cib.Nodes.FirstOrDefault(node => node.IsInMaintenance) is { } busy
            ? $"{busy.Name} is in Pacemaker's maintenance. End that first."
        : null;

    private string? OwnObstacle(Cib cib, StatusReply status)
    {
        bool Has(ProblemKind kind) => ProblemList.Of(status).Any(problem => problem.Kind == kind);
        var absent = cib.Nodes.Select(node => steps.NameOf(node.Name)).Where(name => !status.Nodes.Exists(
            node => node.Name == name && node is { Condition: "online" or "maintenance", IsReachable: true })).ToList();
        return status.IsStale ? "no CRM answers. See: akkaha status"
            : Has(ProblemKinds.Disarmed) ? "a disarmed cluster adopts no guest. Run: akkaha arm"
            : absent is [var name, ..] ? $"AkkaHa does not run on {name}. Start it there."
            : Has(ProblemKinds.NoSpareVote) || steps.Settings.Voters.Count < 3
                ? "AkkaHa has no vote to spare, so no guest would fail over. See: akkaha doctor"
            : null;
    }

    private string? PlanObstacle(SwitchPlan plan, StatusReply status)
    {
        var unfenced = plan.Cib.Nodes.Select(node => steps.NameOf(node.Name))
            .Except(plan.Fences.Nodes).Except(steps.Settings.FenceLevels.Keys)
            .Except(NodesWith(NodeFacts.HasProvingWatchdog, status)).ToList();
        if (plan.Taken.Count + plan.ToReturn.Count == 0)
            return "no guest can be taken.";
        return unfenced.Count == 0 || plan.TakesWatchdogs || plan.Taken.Count == 0
            ? null
            : $"AkkaHa could not fence {string.Join(", ", unfenced)}, so their guests would not fail over. "
                + (new CibFencing(plan.Cib).TrustsWatchdog ? "SBD keeps the watchdogs while Pacemaker runs. " : "")
                + $"Add a BMC or a plug: akkaha setup --bmc {unfenced[0]}=ADDRESS";
    }

    private static IEnumerable<NodeName> NodesWith(NodeFacts fact, StatusReply status) =>
        status.Nodes.Where(node => node.Facts.HasFlag(fact)).Select(node => node.Name);

    private async Task<string?> WatchdogObstacle(Cib cib)
    {
        foreach (var node in cib.Nodes.Where(_ => new CibFencing(cib).HasSbd).Select(node => steps.NameOf(node.Name)))
        {
            if ((await steps.On(node.Value, $"{Watchdog} --check").ConfigureAwait(false)).Trim() is [_, ..] why)
                return $"SBD must keep running on {node}, because {why}";
        }

        return null;
    }

    private async Task<(List<PacemakerGuest> Guests, GuestSelection Selection)> Find(
        Cib cib, Dictionary<string, GuestFile> files)
    {
        var found = await steps.Ask(FoundGuestsRequest.Instance).ConfigureAwait(false);
        var known = await steps.Ask(new ResourceQuery(null)).ConfigureAwait(false);
        if (known.IsStale || !found.Silent.IsEmpty)
            throw new InvalidOperationException("Not all nodes have listed their guests. See: akkaha status");
        var selection = found.Selection(known.Resources);
        var guests = cib.Guests.Select(
            guest => GuestImport.Find(guest, files.GetValueOrDefault(guest.ConfigFile), selection, known.Resources));
        return ([.. guests], selection);
    }

    private async Task<Func<PacemakerGuest, string?>> Readiness(List<PacemakerGuest> guests)
    {
        var asked = guests.Where(guest => guest.Found is { Obstacle: null }).Index().ToDictionary(
            each => each.Item.Resource,
            each => each.Item.Found!.Copy.Guest.Definition with { Id = ResourceId.Vm(HighestNumber - each.Index) });
        if (asked.Count == 0)
            return _ => null;
        var report = await steps.Ask(new ReadinessRequest([.. asked.Values])).ConfigureAwait(false);
        return guest => asked.TryGetValue(guest.Resource, out var definition)
            && report.Nodes.FindAll(node => node.Node != guest.Found!.Copy.Node) is [var other, ..] others
            && others.TrueForAll(node => node.CannotRun.ContainsKey(definition.Id))
                ? $"No other node can run it. On {other.Node}, {other.CannotRun[definition.Id]}."
                : null;
    }

    private async Task AddDevices(FenceImport fences, bool isDryRun)
    {
        if (!fences.Devices.Any())
            return;
        var change = fences.Change(await steps.Ask(new ShowConfig()).ConfigureAwait(false), secrets, File.ReadAllText);
        var report = await steps.Ask(change with { IsDryRun = isDryRun }).ConfigureAwait(false);
        if (report.Nodes.Find(node => node.Error is not null) is { } failed)
            throw new InvalidOperationException($"{failed.Node} does not have the fence devices: {failed.Error}");
    }

    /// <summary>All that can be done while Pacemaker protects the guests.</summary>
    private async Task Prepare(SwitchPlan plan)
    {
        await AddDevices(plan.Fences, isDryRun: false).ConfigureAwait(false);
        if (plan.ToAdopt.Count == 0)
            return;
        foreach (var node in plan.Fences.Nodes.Union(steps.Settings.FenceLevels.Keys))
            await steps.Run("akkaha", "fence", "test", node.Value).ConfigureAwait(false);
        foreach (var node in plan.Cib.Nodes.Where(node => node.IsInStandby).Select(node => steps.NameOf(node.Name)))
            await steps.Submit($"put {node} into maintenance", new SetMaintenance(node, true)).ConfigureAwait(false);
        foreach (var (resource, file) in plan.ToAdopt.Where(guest => guest.Host is null))
        {
            // A file without a UUID cannot be defined twice.
            const string Virsh = "virsh --quiet --connect qemu:///system";
            steps.Print($"on {file!.Node}: define {Printable.Line(file.Domain)}");
            var script = $"{Virsh} define {GuardFiles.Quoted(resource.ConfigFile)} "
                + $"|| {Virsh} dominfo {GuardFiles.Quoted(file.Domain)}";
            await steps.On(file.Node.Value, script).ConfigureAwait(false);
        }
    }

    private async Task Release(SwitchPlan plan)
    {
        if (IsStopping(plan.Cib))
            return;
        foreach (var resource in plan.ToReturn.Select(guest => guest.Resource))
        {
            await steps.Run("cibadmin", "--delete", "--xpath", $"//meta_attributes[@id='{resource.MarkId}']")
                .ConfigureAwait(false);
        }

        if (new HostServices(plan.Cib) is { Vital: [_, ..] } services && plan.Taken.Count > 0)
        {
            steps.Print($"add the clone {CibResource.Drain}");
            await steps.Here("cibadmin --modify --scope configuration --xml-pipe", services.Drain().ToString())
                .ConfigureAwait(false);
        }

        // A migration that is under way would otherwise be left half done.
        await steps.Run(AwaitIdle.Split(' ')).ConfigureAwait(false);
        var taken = plan.Taken.ConvertAll(guest => guest.Resource);
        steps.Print($"have Pacemaker release {string.Join(", ", taken.Select(resource => resource.Id))}");
        var change = new XElement("resources", taken.Select(resource => resource.Release()));
        await steps.Here("cibadmin --modify --scope resources --xml-pipe", change.ToString()).ConfigureAwait(false);
        await steps.Run(AwaitIdle.Split(' ')).ConfigureAwait(false);
        await UntilSaved(cib => taken.TrueForAll(each => cib.Guests.Any(g => g.Id == each.Id && g.IsReleased)))
            .ConfigureAwait(false);
    }

    /// <summary>Waits until no host would boot with a CIB that lacks a change.</summary>
    private Task UntilSaved(Func<Cib, bool> hasChange) => steps.Until(async () =>
    {
        foreach (var host in steps.Hosts)
        {
            // The file is replaced in two steps.
            var text = await steps.On(host, $"cat {Cib.File} || true").ConfigureAwait(false);
            if (text.Length == 0 || !hasChange(Cib.Parse(text)))
                return $"Pacemaker has not saved the change on {host}";
        }

        return null;
    });

    private async Task Adopt(SwitchPlan plan, Dictionary<string, GuestFile> files, Dictionary<string, ResourceId> ids)
    {
        // Pacemaker may have moved a guest since the plan.
        var now = (await Find(plan.Cib, files).ConfigureAwait(false)).Guests.ToDictionary(guest => guest.Resource);
        var known = await steps.Ask(new ResourceQuery(null)).ConfigureAwait(false);
        var placement = new PlacementImport(plan.Cib, ids, steps.NameOf);
        var waiting = plan.ToAdopt.Select(guest => guest.Resource).ToHashSet();
        foreach (var guest in plan.ToAdopt)
            await AdoptOne(now[guest.Resource]).ConfigureAwait(false);
        foreach (var rule in placement.Rules.Where(rule => !known.Rules.Exists(other => other.Name == rule.Name)))
            await steps.Submit($"add the rule {rule.Name}", new PutAffinity(rule)).ConfigureAwait(false);

        async Task AdoptOne(PacemakerGuest guest)
        {
            var resource = guest.Resource;
            if (!waiting.Remove(resource) || guest.IsDone)
                return;
            foreach (var first in placement.Predecessors(resource))
                await AdoptOne(now[first]).ConfigureAwait(false);
            if (guest.Found is not { Obstacle: null, Copy: var copy })
                throw new InvalidOperationException($"{resource.Id}: {guest.Found?.Why ?? "It has just ended."}");
            var group = placement.GroupOf(resource, guest.Host);
            if (group is not null)
            {
                var put = new PutGroup(group) { MustBeNew = true, AllowOffline = true };
                await steps.Submit($"add the group {group.Name}", put).ConfigureAwait(false);
            }

            var definition = placement.Apply(resource, copy.Guest.Definition with { Id = ids[resource.Id] }, group);
            var state = resource.IsDisabled && guest.Host is null ? RequestedState.Stopped : RequestedState.Started;
            var addition = new AddResource(definition, state) { Node = copy.Node };
            await steps.Submit($"adopt {resource.Id} as {definition.Id}", addition, takesOver: true)
                .ConfigureAwait(false);
        }
    }

    private async Task StopPacemaker(SwitchPlan plan, StatusReply status)
    {
        // In this mode Pacemaker fences nobody, also when its hosts start one by one on the way back.
        if (!IsStopping(plan.Cib))
        {
            await steps.Run("crm_attribute", "--type", "crm_config", "--name", "maintenance-mode", "--update", "true")
                .ConfigureAwait(false);
        }

        await UntilSaved(cib => cib.IsInMaintenance).ConfigureAwait(false);
        // Corosync keeps its quorum until Pacemaker has ended everywhere, or SBD would reset the last hosts.
        await steps.OnAll("systemctl stop pacemaker").ConfigureAwait(false);
        await steps.OnAll("systemctl stop corosync && while pidof sbd >/dev/null; do sleep 1; done")
            .ConfigureAwait(false);
        await steps.OnAll("systemctl mask pacemaker corosync").ConfigureAwait(false);
        var armed = NodesWith(NodeFacts.HasWatchdog, status).Select(node => node.Value);
        foreach (var host in steps.Hosts.Except(armed).Where(_ => plan.TakesWatchdogs))
            await steps.RestartingOn(host, Watchdog).ConfigureAwait(false);
    }
}
