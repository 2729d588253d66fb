using System.Text.Json;
using AkkaHa.Cli.Commands.Placement;
using AkkaHa.Cli.Import;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Proxmox;

/// <summary>Hands guests from ha-manager to AkkaHa. Each is adopted only after ha-manager has released it.</summary>
internal sealed class SwitchOver(OperatorClient client, NodeEndpoint endpoint, SwitchSteps steps)
{
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private string HaDirectory => steps.Host.Etc + "/ha";

    public async Task<int> Run(bool acceptsDataLoss, CancellationToken stop)
    {
        var (view, policy) = (steps.ReadQuorate(), Policy());
        var ha = ProxmoxHa.Read(HaDirectory, await SwitchSteps.Nodes(client, endpoint).ConfigureAwait(false));
        var known = await client.Resources(endpoint, null).ConfigureAwait(false);
        var guests = await Plan(view, ha, known, acceptsDataLoss).ConfigureAwait(false);
        // ha-manager still lists the guests that an interrupted run has added, as ignored.
        var all = view.HaResources.Select(IdOf).Intersect(known.Resources.Select(guest => guest.Id))
            .Union(guests.Select(guest => guest.Definition.Id)).ToList();
        foreach (var id in view.HaResources.Select(IdOf).Except(all))
            Console.WriteLine($"{id} is skipped, because ha-manager ignores it. To add it: akkaha add {id}");
        foreach (var loss in ha.Losses)
            Console.WriteLine($"Not carried over: {loss}");
        var backup = FormattableString.Invariant(
            $"/var/backups/proxmox-ha-{SystemClock.Instance.GetUtcNow():yyyyMMdd-HHmmss}");
        if (all.Count > 0)
            await steps.Run("cp", "-r", HaDirectory, backup).ConfigureAwait(false);
        var groups = ha.Groups.Concat(all.Select(id => ha.Of(id).Group)).OfType<ResourceGroup>();
        foreach (var group in groups.DistinctBy(g => g.Name))
        {
            var put = new PutGroup(group) { AllowOffline = true };
            await SubmitStep($"group {group.Name}: {GroupCommands.Order(group)}", put).ConfigureAwait(false);
        }

        await Transfer(guests, view, stop).ConfigureAwait(false);
        foreach (var whole in all.SelectMany(id => ha.Of(id).Rules).DistinctBy(rule => rule.Name))
        {
            var rule = whole with { Resources = whole.Resources.Intersect(all) };
            if (rule.Resources.Count < 2 || known.Rules.Exists(each => each.Name == rule.Name))
                Console.WriteLine($"rule {rule.Name} is skipped: it exists already, or has fewer than two managed guests");
            else
                await SubmitStep($"rule {rule.Name}: {string.Join(", ", rule.Resources)}", new PutAffinity(rule)).ConfigureAwait(false);
        }

        if (policy is { } chosen)
            await SubmitStep($"shutdown policy: {chosen.Word()}", new SetShutdownPolicy(chosen)).ConfigureAwait(false);
        foreach (var id in all)
            await steps.Run("ha-manager", "remove", id.ToString()).ConfigureAwait(false);
        return await steps.Finish(client, endpoint, "akkaha proxmox watchdog", $"Guests switched to AkkaHa: {all.Count}.")
            .ConfigureAwait(false);
    }

    private async Task<List<AddResource>> Plan(
        ProxmoxView view, ProxmoxHa ha, ResourceReply known, bool acceptsDataLoss)
    {
        var report = await client.Ask(endpoint, FoundGuestsRequest.Instance).ConfigureAwait(false);
        var storages = (await client.Ask(endpoint, StorageStatusRequest.Instance).ConfigureAwait(false)).Storages;
        // That ha-manager has a guest is the obstacle which this command removes.
        var released =
            from copy in report.Selection(known.Resources).Copies
            where copy.IsNumbered
            select copy with { Guest = copy.Guest with { Obstacle = ObstacleOf(copy.Guest.Definition) } };
        var found = new GuestSelection(released, report.Silent, []).ChooseAll(acceptsDataLoss: acceptsDataLoss)
            .ToDictionary(choice => choice.Copy.Guest.Definition.Id);
        var (guests, problems, states) = (new List<AddResource>(), new List<string>(), ManagerStates());
        foreach (var resource in view.HaResources.Where(resource => view.IsHaManaged(IdOf(resource))))
        {
            var (id, settings) = (IdOf(resource), ha.Of(IdOf(resource)));
            var choice = found.GetValueOrDefault(id);
            var problem = choice is null ? "AkkaHa has it already, or does not run on its node. See: akkaha status"
                : view.Guests.GetValueOrDefault(id)?.Lock is { } held ? $"Proxmox has locked it ({held})."
                : states.GetValueOrDefault(id.ToString()) is { } state and not ("started" or "stopped")
                    ? $"It is in the state '{state}'. See: ha-manager status"
                : choice.Why;
            if (problem is not null)
            {
                problems.Add($"{id}: {problem}");
                continue;
            }

            var definition = choice!.Copy.Guest.Definition with
            {
                Group = settings.Group?.Name,
                Failback = settings.Failback,
                MaxRestart = settings.MaxRestart,
                MaxRelocate = settings.MaxRelocate,
            };
            var requested = StateOf(resource) is "stopped" or "disabled"
                ? RequestedState.Stopped
                : RequestedState.Started;
            guests.Add(new(definition, requested) { Node = choice.Copy.Node });
        }

        return problems.Count == 0
            ? guests
            : throw new InvalidOperationException(string.Join("\n  ", problems.Prepend("Nothing was changed.")));

        string? ObstacleOf(ResourceDefinition guest) =>
            !storages.IsEmpty && guest.Disks.Find(d => !storages.Exists(s => s.Storage == d.Storage)) is { } disk
                ? $"The storage of {disk.Path} is not configured. Add it: akkaha config edit"
                : guest.Driver!.BoundBecause;
    }

    private async Task Transfer(List<AddResource> guests, ProxmoxView before, CancellationToken stop)
    {
        List<ResourceId> unowned = [];
        try
        {
            foreach (var id in guests.Select(guest => guest.Definition.Id))
            {
                stop.ThrowIfCancellationRequested();
                unowned.Add(id);
                await steps.Run("ha-manager", "set", id.ToString(), "--state", "ignored").ConfigureAwait(false);
            }

            await steps.Do("wait until ha-manager has let go", () => AwaitRelease(unowned, stop)).ConfigureAwait(false);
            foreach (var guest in guests)
            {
                stop.ThrowIfCancellationRequested();
                await steps.Do(
                    $"add {guest.Definition.Id} on {guest.Node}",
                    () => client.Ask(endpoint, new Submit(guest) { TakesOver = true, SkipsAdmission = true }))
                    .ConfigureAwait(false);
                unowned.Remove(guest.Definition.Id);
            }
        }
        finally
        {
            // If an add that timed out was committed after all, the driver sees ha-manager's entry and yields.
            foreach (var resource in before.HaResources.Where(resource => unowned.Contains(IdOf(resource))))
                await steps.Run("ha-manager", "set", $"{IdOf(resource)}", "--state", StateOf(resource)).ConfigureAwait(false);
        }
    }

    private async Task AwaitRelease(List<ResourceId> guests, CancellationToken stop)
    {
        var time = SystemClock.Instance;
        var began = time.GetTimestamp();
        while (ManagerStates().Keys.Intersect(guests.Select(id => id.ToString())).FirstOrDefault() is { } held)
        {
            if (time.GetElapsedTime(began) >= ReleaseTimeout)
                throw new InvalidOperationException($"ha-manager has not let go of {held}. See: ha-manager status");
            await Task.Delay(PollInterval, time, stop).ConfigureAwait(false);
        }
    }

    private Dictionary<string, string> ManagerStates()
    {
        var file = HaDirectory + "/manager_status";
        using var status = JsonDocument.Parse(File.Exists(file) && File.ReadAllText(file) is [_, ..] text ? text : "{}");
        return status.RootElement.TryGetProperty("service_status", out var services)
            ? services.EnumerateObject().ToDictionary(each => each.Name, each => each.Value.GetProperty("state").ToString())
            : [];
    }

    private ShutdownPolicy? Policy()
    {
        var file = steps.Host.Etc + "/datacenter.cfg";
        var text = File.Exists(file) ? ProxmoxFile.Guest(ImportFile.Lines(file)).GetValueOrDefault("ha") : null;
        if (text is null)
            return null;
        var value = ProxmoxValue.Parse(text);
        return value is { Main: "", Options.Count: 1 }
            && Enum.TryParse<ShutdownPolicy>(value.Option("shutdown_policy"), ignoreCase: true, out var policy)
                ? policy
                : throw new FormatException($"Nothing was changed: {file} has the unknown setting 'ha: {text}'. "
                    + "Reset it under Datacenter > Options > HA Settings, or upgrade AkkaHa.");
    }

    private Task SubmitStep(string what, LogCommand command) =>
        steps.Do(what, () => client.Ask(endpoint, new Submit(command) { SkipsAdmission = true }));

    private static ResourceId IdOf(ProxmoxSection resource) => ResourceId.Parse($"{resource.Type}:{resource.Name}");

    private static string StateOf(ProxmoxSection resource) => resource.Property("state") ?? "started";
}
