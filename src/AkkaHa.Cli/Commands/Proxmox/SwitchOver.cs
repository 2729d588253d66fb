using AkkaHa.Cli.Assess.Output;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Proxmox;

/// <summary>
/// Puts AkkaHa in the place of Proxmox's two HA daemons. Pinning the manager's lock is the last change: from then on,
/// the daemons follow the files. <paramref name="tag"/> is the one with which 0.5.0 was asked to protect a guest.
/// </summary>
internal sealed class SwitchOver(SwitchSteps steps, string tag)
{
    private const string Watchdog = "akkaha proxmox watchdog";

    private static readonly string Units = string.Join(' ', HaExclusion.Units);

    private readonly StockManager _stock = new(steps.Host);

    /// <summary>Says what would become of the guests under either manager.</summary>
    public required Func<Task<Report>> Assess { get; init; }

    /// <summary>Adds AkkaHa's rules to Proxmox's firewall.</summary>
    public required Func<Task> OpenFirewall { get; init; }

    /// <summary>Whether to switch even if a guest loses its protection.</summary>
    public bool AllowsLosses { get; init; }

    /// <summary>Prints the plan, and carries it out if <paramref name="confirm"/> agrees.</summary>
    public async Task Run(Func<Task<bool>> confirm)
    {
        var view = steps.ReadComplete();
        var status = await steps.Ask(StatusRequest.Instance).ConfigureAwait(false);
        var stockGuests = view.Guests.Keys.Where(view.HasOtherManager).Order().ToList();
        if ((await NodeObstacle(view, status).ConfigureAwait(false) ?? (stockGuests.Count > 0 ? _stock.Obstacle : null))
            is { } obstacle)
            throw SwitchSteps.Refusal(obstacle);
        var losses = stockGuests.Count > 0 ? await Losses(view, status).ConfigureAwait(false) : [];
        if (losses.Count > 0 && !AllowsLosses)
        {
            throw SwitchSteps.Refusal(
                "under AkkaHa, guests would lose the protection of Proxmox's HA.\n"
                + string.Concat(losses.Select(loss => $"  - {loss}\n"))
                + "Remove the causes, and run 'akkaha proxmox switch-over'. To switch anyway, add --allow-unprotected");
        }

        var unlisted = new UnlistedGuests(steps, view, await steps.Guests().ConfigureAwait(false), status);
        var tagged = unlisted.Guests.Select(guest => view.Guests[guest.Id])
            .Where(config => ProxmoxFile.HasTag(config.Keys, tag)).ToList();
        var inMaintenance = stockGuests.Count > 0 ? _stock.NodesInMaintenance.Intersect(view.Members).ToList() : [];
        PrintPlan(view, stockGuests, unlisted, tagged, inMaintenance);
        foreach (var loss in losses)
            steps.Print($"!!  {loss}");
        if (!await confirm().ConfigureAwait(false))
            return;

        await SwitchSteps.Continuable(
            async () =>
            {
                await OpenFirewall().ConfigureAwait(false);
                if (stockGuests.Count > 0)
                    await steps.OnAll($"{Watchdog} --inherit").ConfigureAwait(false);
                foreach (var node in inMaintenance)
                {
                    await steps.Submit($"keep {node} in maintenance", new SetMaintenance(new(node), true))
                        .ConfigureAwait(false);
                }

                await unlisted.List().ConfigureAwait(false);
                await RemoveTags(tagged).ConfigureAwait(false);
                if (view is { HasGoneIn: false, IsHaManagerMasked: true })
                    _stock.ForgetRequests();
                await StopStockDaemons().ConfigureAwait(false);
            },
            "Each guest keeps its present manager. To continue, repeat: akkaha proxmox switch-over")
            .ConfigureAwait(false);
        await SwitchSteps.Continuable(
            () => TakeOver(view, unlisted, isIdle: status.Resources.IsEmpty),
            "Guests keep running, but may be unprotected. To continue, repeat: akkaha proxmox switch-over\n"
            + "To return to Proxmox's HA: akkaha proxmox switch-back").ConfigureAwait(false);
    }

    private void PrintPlan(
        ProxmoxView view, List<ResourceId> stockGuests, UnlistedGuests unlisted, List<ProxmoxConfig> tagged,
        List<string> inMaintenance)
    {
        List<string> plan =
        [
            $"stop and mask pve-ha-lrm and pve-ha-crm on {string.Join(", ", view.Members)}, and pin their locks",
            "take each node's watchdog from watchdog-mux, if it can fence; that restarts the node's daemon",
            .. unlisted.Plan(),
            .. inMaintenance.Select(node => $"keep {node} in maintenance"),
        ];
        if (tagged.Count > 0)
            plan.Add($"remove the tag '{tag}' from {string.Join(", ", tagged.Select(config => config.Id))}");
        if (stockGuests.Count > 0)
        {
            plan.Add($"adopt {string.Join(", ", stockGuests)}; they have no manager until the switch is complete");
            plan.Add("rely on softdog, or on a virtual host's watchdog, where Proxmox's HA does. If such a host hangs "
                + "in part or is paused, a guest can run twice, as it can now");
        }

        steps.Print("AkkaHa will replace Proxmox's HA daemons. No guest restarts. It will:");
        foreach (var step in plan)
            steps.Print($"  - {step}");
        foreach (var loss in unlisted.Losses)
            steps.Print($"Kept in AkkaHa, but not shown in Proxmox: {loss}");
    }

    private async Task<string?> NodeObstacle(ProxmoxView view, StatusReply status)
    {
        if (status.IsStale)
            return "no CRM answers. See: akkaha status";
        if (ProblemList.Of(status).Any(problem => problem.Kind == ProblemKinds.Disarmed))
            return "a disarmed cluster adopts no guest. Run: akkaha arm";
        if (ProblemList.Of(status).Find(problem => problem.Kind == ProblemKinds.PlatformChanged) is { } changed)
            return changed.Text;
        if (!view.HasGoneIn && LacksThirdVote(view, status))
        {
            return "Proxmox's QDevice has no vote in AkkaHa, so no guest would fail over. "
                + "Install AkkaHa on its machine, and run there: "
                + $"akkaha setup --join {view.Online[view.Self]} --name qdevice --arbiter qdevice --start";
        }

        var needed = Version.Parse(FeatureLevel.Release07.Version());
        foreach (var node in view.Members)
        {
            if (status.Nodes.Find(each => each.Name.Value == node) is not { Condition: "online", IsReachable: true })
                return $"AkkaHa does not run on {node}. Start it there, or run: akkaha setup --join {view.Self}";
            var text = (await steps.On(node, "akkaha --version").ConfigureAwait(false)).Trim();
            if (!Version.TryParse(text.Split('-', '+')[0], out var version) || version < needed)
                return $"{node} has AkkaHa {text}. Install {needed} or later on all nodes first.";
        }

        return null;
    }

    private bool LacksThirdVote(ProxmoxView view, StatusReply status) =>
        view.Members.Count == 2 && status.Nodes.Count(node => node.IsMember) < 3
        && new ProxmoxSetup(steps.Host).QuorumDevice(ProxmoxHost.Lines) is not null;

    private async Task<List<string>> Losses(ProxmoxView view, StatusReply status)
    {
        steps.Print("Comparing what would become of each guest under Proxmox's HA and under AkkaHa...");
        Dictionary<string, string> unfenced = [];
        var bare = status.Nodes.Where(node => node.Facts.HasFlag(NodeFacts.HasNoFenceDevice));
        foreach (var node in bare.Select(node => node.Name.Value).Intersect(view.Members))
        {
            if ((await steps.On(node, $"{Watchdog} --check").ConfigureAwait(false)).Trim() is [_, ..] obstacle)
                unfenced[node] = obstacle;
        }

        return SwitchLosses.Of(await Assess().ConfigureAwait(false), unfenced);
    }

    private async Task RemoveTags(List<ProxmoxConfig> tagged)
    {
        foreach (var config in tagged)
        {
            var kept = string.Join(';', ProxmoxFile.List(config.Keys["tags"])
                .Where(each => !each.Equals(tag, StringComparison.OrdinalIgnoreCase)));
            var script = $"{ProxmoxHost.ToolName(config.Id)} set {ProxmoxHost.Vmid(config.Id)} "
                + (kept.Length == 0 ? "--delete tags" : $"--tags {GuardFiles.Quoted(kept)}");
            steps.Print($"Running '{script}' on {config.Node}");
            try
            {
                await steps.On(config.Node, script).ConfigureAwait(false);
            }
            catch (InvalidOperationException e)
            {
                // A backup may have locked the guest, and the tag has no effect any more.
                steps.Print($"!!  {e.Message}");
            }
        }
    }

    private async Task StopStockDaemons()
    {
        var areStopped = false;
        try
        {
            foreach (var unit in HaExclusion.Units)
                await steps.OnAll($"systemctl stop {unit}").ConfigureAwait(false);
            areStopped = true;
        }
        finally
        {
            // Masked ones refuse. An LRM that is still stopping starts once it has.
            if (!areStopped)
                await steps.OnAll($"systemctl start --no-block {Units} || true", isUndo: true).ConfigureAwait(false);
        }
    }

    private async Task TakeOver(ProxmoxView view, UnlistedGuests unlisted, bool isIdle)
    {
        await steps.OnAll($"systemctl mask --now {Units}").ConfigureAwait(false);
        steps.Print("pin the locks of the nodes");
        foreach (var node in view.Members)
            steps.Locks.Pin(node);
        // Before the adoption, so that those guests do not depend on a daemon that restarts.
        string? failure = null;
        try
        {
            // A cluster without guests needs no quorum, and those of Proxmox have no manager until this is over.
            await steps.Restarting(Watchdog, isAtOnce: isIdle).ConfigureAwait(false);
        }
        catch (InvalidOperationException e)
        {
            // The guests need a manager more urgently than a node needs its watchdog.
            failure = e.Message;
        }

        await unlisted.Activate().ConfigureAwait(false);
        steps.Print("pin the lock of the manager, and adopt the guests");
        steps.Locks.PinManager();
        await steps.Until(Unadopted).ConfigureAwait(false);
        if (failure is not null)
            throw new InvalidOperationException(failure);
        steps.Print("AkkaHa is Proxmox's HA manager now. See: akkaha status");
    }

    private async Task<string?> Unadopted()
    {
        var (view, known) = (ProxmoxView.Read(steps.Host), await steps.Guests().ConfigureAwait(false));
        var missing = view.Guests.Values.Where(config => view.IsHaManaged(config.Id) && !config.IsTemplate)
            .Select(config => config.Id).Except(known.Resources.Select(guest => guest.Id)).Order().ToList();
        return missing.Count == 0 ? null : $"AkkaHa has not adopted {string.Join(", ", missing)} yet";
    }
}
