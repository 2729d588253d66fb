using System.Globalization;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Guests;

/// <summary>The arguments and options of <c>akkaha add</c>.</summary>
/// <param name="Guest">The guest's name or id; null for <c>--all</c>.</param>
/// <param name="Id">The id to assign.</param>
/// <param name="Change">Applies the other options to a definition.</param>
internal sealed record AddRequest(string? Guest, ResourceId? Id, Func<ResourceDefinition, ResourceDefinition> Change)
{
    public RequestedState? State { get; init; }

    public NodeName? Node { get; init; }

    public bool IsDryRun { get; init; }

    public bool IsForced { get; init; }

    public bool AcceptsDataLoss { get; init; }
}

/// <summary>Adopts guests that already exist on a node, after every node has checked them.</summary>
internal sealed class ExistingGuests(OperatorClient client, NodeEndpoint endpoint, AddRequest request)
{
    private sealed record Candidate(FoundGuest Guest, AddResource Command, List<NodeName> AlsoOn);

    private const int ProgressStep = 10;

    private readonly AddedGuests _summary = new();

    private bool IsAll => request.Guest is null;

    public async Task<(List<AddResource> Added, int ExitCode)> AddAsync()
    {
        var report = await FindAsync().ConfigureAwait(false);
        var known = await client.Resources(endpoint, null).ConfigureAwait(false);
        if (known.IsStale)
            throw new OperatorException("Nothing was added: this node has no quorum. See: akkaha quorum status");
        var selection = report.Selection(known.Resources);
        var candidates = request.Guest is { } wanted
            ? [Prepare(selection, ChooseOne(selection, wanted) ?? throw NotFound(report, known, wanted))]
            : ChooseAll(selection);
        var followed = candidates.Select(each => each.Command.Definition).Where(IsFollowed).ToList();
        var readiness = followed.Count == 0 ? null : await client.Ask(endpoint, new ReadinessRequest([.. followed]))
            .ConfigureAwait(false);
        var (added, code) = (new List<AddResource>(), ExitCodes.Ok);
        ReadinessReport? ChecksOf(Candidate each) => IsFollowed(each.Command.Definition) ? readiness : null;
        var submissions = new List<Task<(AddResource Command, CommandAccepted Entry)>?>();
        var atOnce = AdoptionsAtOnce(candidates);
        foreach (var (index, candidate) in candidates.Index())
        {
            foreach (var next in candidates.Take(submissions.Count..(index + atOnce)))
            {
                var isSkipped = request.IsDryRun || (IsAll && IsStuck(next, ChecksOf(next)));
                submissions.Add(isSkipped ? null : SubmitAsync(next, selection));
            }

            if (index > 0 && index % ProgressStep == 0 && !request.IsDryRun)
                Console.Error.WriteLine($"{index} of {candidates.Count} guests done");
            try
            {
                if (await AddAsync(candidate, ChecksOf(candidate), submissions[index]).ConfigureAwait(false) is { } command)
                    added.Add(command);
            }
            catch (OperatorException e) when (IsAll)
            {
                Console.Error.WriteLine(Printable.Line($"{candidate.Guest.Name}: {e.Message}"));
                code = ExitCodes.Failed;
            }
        }

        _summary.Write();
        if (IsAll && !report.Silent.IsEmpty)
            Console.WriteLine($"{string.Join(", ", report.Silent)} did not answer.");
        if (request.IsDryRun)
            Console.WriteLine("Dry run: nothing was changed.");
        else if (IsAll)
            Console.WriteLine($"Guests added: {added.Count}.");
        return (added, code);
    }

    // Each batch makes every node scan all its guests, so larger batches are cheaper. But the CRM checks one guest
    // after another, and must read its voters' answers in time to keep its authority.
    private static int AdoptionsAtOnce(List<Candidate> candidates)
    {
        const int Fewest = 4, Most = 50, Batches = 6;
        return candidates.TrueForAll(each => DriverCapabilities.Of(each.Command.Definition.Driver).AdoptsInBulk)
            ? Math.Clamp(candidates.Count / Batches, Fewest, Most)
            : Fewest;
    }

    private static bool IsStuck(Candidate candidate, ReadinessReport? checks) =>
        checks?.Nodes.FindAll(node => node.Node != candidate.Command.Node) is { IsEmpty: false } others
        && others.TrueForAll(node => node.CannotRun.ContainsKey(candidate.Command.Definition.Id));

    /// <summary>Reports one guest. It has no submission in a dry run, or if it is skipped.</summary>
    private async Task<AddResource?> AddAsync(
        Candidate candidate, ReadinessReport? checks, Task<(AddResource Command, CommandAccepted Entry)>? submission)
    {
        var (guest, command, _) = candidate;
        var id = command.Definition.Id;
        var isStuck = IsStuck(candidate, checks);
        var name = Printable.Line(guest.Name);
        var subject = $"{name}, which {(guest.IsOff ? "is shut off" : "runs")} on {command.Node},";
        if (isStuck && IsAll)
        {
            Console.WriteLine($"{subject} is skipped: no other node can run it.");
            Print(Checks(checks, id));
            return null;
        }

        if (IsAll)
        {
            command = submission is null ? command : (await submission.ConfigureAwait(false)).Command;
            _summary.Add(guest.Name, command, checks);
            _summary.Remark(name, Changes(candidate).Concat(Checks(checks, id, namesSuccess: false)));
            return request.IsDryRun ? null : command;
        }

        if (submission is null)
        {
            Console.WriteLine($"{subject} would become {id}");
        }
        else
        {
            (command, var entry) = await submission.ConfigureAwait(false);
            var runsOn = !guest.IsOff && command.Requested != RequestedState.Stopped ? " and keeps running" : "";
            Console.WriteLine($"committed as entry {entry.Index}: {subject} is {command.Definition.Id} now{runsOn}");
        }

        Print(Changes(candidate with { Command = command }).Concat(Checks(checks, id)));
        if (isStuck)
            Console.Error.WriteLine($"WARNING: {name} cannot fail over until another node can run it.");
        return request.IsDryRun ? null : command;
    }

    // Another 'akkaha add' may have chosen the same free id at the same time.
    private async Task<(AddResource Command, CommandAccepted Entry)> SubmitAsync(
        Candidate candidate, GuestSelection selection)
    {
        for (var command = candidate.Command; ;)
        {
            try
            {
                var submit = new Submit(command) { TakesOver = true, SkipsAdmission = request.IsForced };
                return (command, await client.Ask(endpoint, submit).ConfigureAwait(false));
            }
            catch (OperatorException) when (request.Id is null && !candidate.Guest.HasId)
            {
                var (guest, known) = (command.Definition, await client.Resources(endpoint, null).ConfigureAwait(false));
                if (!known.Resources.Exists(other => other.Id == guest.Id && other.Definition.Uuid != guest.Uuid))
                    throw;
                lock (selection)
                {
                    var id = selection.TakeFreeId(known.Resources.Select(resource => resource.Id));
                    command = command with { Definition = guest with { Id = id } };
                }
            }
        }
    }

    private IEnumerable<string> Changes(Candidate candidate)
    {
        var (guest, command, alsoOn) = candidate;
        foreach (var change in guest.Changes)
            yield return change;
        foreach (var node in alsoOn)
            yield return $"Its definition on {node} is removed; a copy stays in that node's data directory.";
        if (!guest.Losses.IsEmpty)
            yield return $"After its next start it will no longer have: {string.Join(", ", guest.Losses)}.";
        // The table of --all shows the state.
        if (guest.IsOff && request.State is null && !IsAll)
            yield return $"It stays off. To start it: akkaha set {command.Definition.Id} --state started";
    }

    private static IEnumerable<string> Checks(ReadinessReport? checks, ResourceId id, bool namesSuccess = true)
    {
        foreach (var (node, cannotRun) in checks?.Nodes ?? [])
        {
            if (cannotRun.TryGetValue(id, out var why))
                yield return $"{node} cannot run it: {why}.";
            else if (namesSuccess)
                yield return $"{node} can run it.";
        }

        foreach (var node in checks?.Silent ?? [])
            yield return $"{node} did not answer, and was not checked.";
    }

    private static void Print(IEnumerable<string> lines)
    {
        foreach (var line in lines)
            Console.WriteLine($"  {Printable.Line(line)}");
    }

    private static bool IsFollowed(ResourceDefinition guest) => guest.Driver is { IsFollowed: true };

    private async Task<FoundGuestsReport> FindAsync()
    {
        try
        {
            return await client.Ask(endpoint, FoundGuestsRequest.Instance).ConfigureAwait(false);
        }
        // Only an id can stand for a new guest.
        catch (OperatorException e) when (request.Id is not null)
        {
            throw new FormatException(
                "No disk is given: expected at least one --disk STORAGE:PATH, or --from FILE. "
                + $"The search for an existing guest failed: {e.Message}",
                e);
        }
    }

    private GuestChoice? ChooseOne(GuestSelection selection, string wanted)
    {
        var meant = selection.Copies.FindAll(copy => copy.Guest.Name == wanted) is { IsEmpty: false } named
            ? named
            : selection.Copies.FindAll(copy => copy.IsNumbered
                ? copy.Guest.Definition.Id.Number == request.Id?.Number
                : copy.Guest.HasId && copy.Guest.Definition.Id == request.Id);
        if (meant.Count(copy => copy.IsNumbered) > 1)
            throw new FormatException($"Several guests are named '{wanted}'. Give the id that 'akkaha add' lists.");
        return meant.IsEmpty ? null : selection.Choose(meant[0], request.Node, request.AcceptsDataLoss);
    }

    private List<Candidate> ChooseAll(GuestSelection selection)
    {
        List<Candidate> candidates = [];
        foreach (var choice in selection.ChooseAll(request.Node, request.AcceptsDataLoss))
        {
            try
            {
                candidates.Add(Prepare(selection, choice));
            }
            catch (FormatException e)
            {
                Console.WriteLine(e.Message);
            }
        }

        return candidates;
    }

    /// <summary>Applies the command's options to the chosen copy.</summary>
    /// <exception cref="FormatException">The guest cannot be added, or not with these options.</exception>
    private Candidate Prepare(GuestSelection selection, GuestChoice choice)
    {
        var (copy, guest) = (choice.Copy, choice.Copy.Guest);
        var refused = choice.Obstacle is ChoiceObstacle.RunsTwice or ChoiceObstacle.DefinedTwice
            ? $"{guest.Name} was not added."
            : $"{guest.Name} {(guest.IsOff ? "is defined" : "runs")} on {copy.Node} and was not added.";
        if (copy.IsNumbered && request.Id is { } other && other.Number != guest.Definition.Id.Number)
            throw new FormatException($"{guest.Name} keeps its Proxmox id {guest.Definition.Id}. Leave out --id.");
        if (choice.Why is { } obstacle)
            throw new FormatException($"{refused} {obstacle}");
        var definition = request.Change(guest.Definition);
        if (IsFollowed(definition) && !definition.HasHardwareOf(guest.Definition))
        {
            var where = copy.IsNumbered ? "in Proxmox" : "with 'virsh edit'";
            throw new FormatException($"{refused} Its hardware is set {where}, not with options of 'add'.");
        }

        var command = selection.Addition(copy with { Guest = guest with { Definition = definition } }, request.Id);
        var alsoOn = from each in choice.Others where each.Guest.Definition.Uuid == definition.Uuid select each.Node;
        return new Candidate(guest, command with { Requested = request.State ?? command.Requested }, [.. alsoOn]);
    }

    private FormatException NotFound(FoundGuestsReport report, ResourceReply known, string wanted)
    {
        bool IsWanted(ResourceRecord each) => !each.Removed
            && (each.Definition.Name == wanted || wanted == $"{each.Id}" || wanted == $"{each.Id.Number}");
        return new(known.Resources.Find(IsWanted) is { } managed
            ? $"{wanted} is already managed as {managed.Id}. Use 'akkaha set' to change it."
            : NotFound(report, wanted, request.Id));
    }

    // On a Proxmox host, the guest's configuration file allows a more specific message.
    private static string NotFound(FoundGuestsReport report, string wanted, ResourceId? given)
    {
        var file = string.Create(CultureInfo.InvariantCulture, $"/etc/pve/qemu-server/{given?.Number}.conf");
        if (given is { } id && File.Exists(file))
        {
            return $"{id} exists in Proxmox, but no node reports it. It must not be a template, and its node needs "
                + $"hypervisor.type = proxmox. To move it out of Proxmox instead: akkaha import {file}";
        }
        var silent = report.Silent.IsEmpty ? "" : $" {string.Join(", ", report.Silent)} did not answer.";
        return $"No disk is given, and no unmanaged guest '{wanted}' was found.{silent} For a new guest, "
            + "specify --disk STORAGE:PATH or --from FILE. Run 'akkaha add' to list the unmanaged guests.";
    }
}
