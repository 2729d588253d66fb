using System.Globalization;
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
    private sealed record Copy(NodeName Node, FoundGuest Guest);

    private sealed record Candidate(FoundGuest Guest, AddResource Command, List<NodeName> AlsoOn);

    private const int ProgressStep = 10;

    private readonly HashSet<int> _taken = [];
    private readonly AddedGuests _summary = new();

    private bool IsAll => request.Guest is null;

    public async Task<(List<AddResource> Added, int ExitCode)> AddAsync()
    {
        var report = await FindAsync().ConfigureAwait(false);
        var candidates = await ChooseAsync(report).ConfigureAwait(false);
        var followed = candidates.Select(each => each.Command.Definition).Where(IsFollowed).ToList();
        if (followed.Count > 0 && report.Nodes.Find(node => !node.KnowsDrivers) is { } older)
            throw new OperatorException(
                $"Nothing was added: upgrade AkkaHa on all nodes first, {older.Node} included.");
        var readiness = followed.Count == 0 ? null : await client.Ask(endpoint, new ReadinessRequest([.. followed]))
            .ConfigureAwait(false);
        var (added, code) = (new List<AddResource>(), ExitCodes.Ok);
        ReadinessReport? ChecksOf(Candidate each) => IsFollowed(each.Command.Definition) ? readiness : null;
        var submissions = new List<Task<(AddResource Command, CommandAccepted Entry)>?>();
        var atOnce = AdoptionsAtOnce(candidates);
        foreach (var (index, candidate) in candidates.Index())
        {
            foreach (var next in candidates.Take(submissions.Count..(index + atOnce)))
                submissions.Add(request.IsDryRun || (IsAll && IsStuck(next, ChecksOf(next))) ? null : SubmitAsync(next));
            if (index > 0 && index % ProgressStep == 0 && !request.IsDryRun)
                Console.Error.WriteLine($"{index} of {candidates.Count} guests done");
            try
            {
                if (await AddAsync(candidate, ChecksOf(candidate), submissions[index]).ConfigureAwait(false) is { } command)
                    added.Add(command);
            }
            catch (OperatorException e) when (IsAll)
            {
                Console.Error.WriteLine($"{candidate.Guest.Name}: {e.Message}");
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

    public static string? DataLossRefusal(ResourceDefinition guest, bool isAccepted) =>
        !isAccepted && guest.Driver is { AcceptsDataLoss: true }
            ? "Its disks are replicated, so a failover loses the writes since the last replication. "
                + "To accept that, repeat the command with --replicated."
            : null;

    // Each batch makes every node scan all its guests, so larger batches are cheaper. But the CRM checks one guest
    // after another, and must read its voters' answers in time to keep its authority.
    private static int AdoptionsAtOnce(List<Candidate> candidates)
    {
        const int Fewest = 4, Most = 15, Batches = 6;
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
        var subject = $"{guest.Name}, which {(guest.IsOff ? "is shut off" : "runs")} on {command.Node},";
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
            _summary.Remark(guest.Name, Changes(candidate).Concat(Checks(checks, id, namesSuccess: false)));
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
            Console.Error.WriteLine($"WARNING: {guest.Name} cannot fail over until another node can run it.");
        return request.IsDryRun ? null : command;
    }

    // Another 'akkaha add' may have chosen the same free id at the same time.
    private async Task<(AddResource Command, CommandAccepted Entry)> SubmitAsync(Candidate candidate)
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
                lock (_taken)
                {
                    _taken.UnionWith(known.Resources.Select(resource => resource.Id.Number));
                    command = command with { Definition = guest with { Id = FoundGuest.TakeFreeId(_taken) } };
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
            Console.WriteLine($"  {line}");
    }

    private static bool IsShared(Copy copy) => copy.Guest.Definition.Driver is { IsShared: true };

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

    private async Task<List<Candidate>> ChooseAsync(FoundGuestsReport report)
    {
        var all = report.Nodes.SelectMany(node => node.Guests, (node, guest) => new Copy(node.Node, guest)).ToList();
        var known = await client.Resources(endpoint, null).ConfigureAwait(false);
        if (known.IsStale)
            throw new OperatorException("Nothing was added: this node has no quorum. See: akkaha quorum status");
        all.RemoveAll(copy => known.Resources.Exists(each => !each.Removed && copy.Guest.IsSameAs(each.Definition)));
        _taken.UnionWith(known.Resources.Select(resource => resource.Id.Number));
        _taken.UnionWith(all.Where(copy => copy.Guest.HasId).Select(copy => copy.Guest.Definition.Id.Number));
        if (request.Guest is { } wanted)
        {
            var meant = all.FindAll(copy => copy.Guest.Name == wanted) is { Count: > 0 } named
                ? named
                : all.FindAll(copy => IsShared(copy)
                    ? copy.Guest.Definition.Id.Number == request.Id?.Number
                    : copy.Guest.HasId && copy.Guest.Definition.Id == request.Id);
            bool IsWanted(ResourceRecord each) =>
                !each.Removed
                    && (each.Definition.Name == wanted || wanted == $"{each.Id}" || wanted == $"{each.Id.Number}");
            if (meant.Count == 0 && known.Resources.Find(IsWanted) is { } managed)
                throw new FormatException(
                    $"{wanted} is already managed as {managed.Id}. Use 'akkaha set' to change it.");
            return meant.Count == 0
                ? throw new FormatException(NotFound(report, wanted, request.Id))
                : [Choose(meant, report)];
        }

        List<Candidate> candidates = [];
        var byGuest = all.GroupBy(copy => IsShared(copy) ? copy.Guest.Definition.Id.ToString() : copy.Guest.Name);
        foreach (var copies in byGuest.OrderBy(same => same.Key, StringComparer.Ordinal))
        {
            try
            {
                if (request.Node is null || copies.Any(copy => copy.Node == request.Node))
                    candidates.Add(Choose([.. copies], report));
            }
            catch (FormatException e)
            {
                Console.WriteLine(e.Message);
            }
        }

        return candidates;
    }

    /// <summary>Picks the running copy, or else the only one.</summary>
    /// <exception cref="FormatException">The choice is ambiguous, or the guest cannot be added.</exception>
    private Candidate Choose(List<Copy> copies, FoundGuestsReport report)
    {
        static string Nodes(List<Copy> copies) => string.Join(" and ", copies.Select(copy => copy.Node));
        var name = copies[0].Guest.Name;
        var isShared = copies.TrueForAll(IsShared);
        if (isShared && copies.Count > 1)
            throw new FormatException($"Several guests are named '{name}'. Give the id that 'akkaha add' lists.");
        if (isShared && request.Id is { } other && other.Number != copies[0].Guest.Definition.Id.Number)
            throw new FormatException($"{name} keeps its Proxmox id {copies[0].Guest.Definition.Id}. Leave out --id.");
        var running = copies.FindAll(copy => !copy.Guest.IsOff);
        if (running.Count > 1)
            throw new FormatException(
                $"'{name}' runs more than once: on {Nodes(running)}. Shut all but one down first.");
        var meant = running.Count == 1 ? running : copies.FindAll(copy => copy.Node == (request.Node ?? copy.Node));
        if (meant is not [var (node, guest)])
            throw new FormatException(
                $"{name} is defined on {Nodes(copies)}. Name the definition to keep with --on NODE.");
        var refused = $"{name} {(guest.IsOff ? "is defined" : "runs")} on {node} and was not added.";
        if (!isShared && guest.IsOff && !report.Silent.IsEmpty && request.Node is null)
            throw new FormatException(
                $"{refused} {string.Join(", ", report.Silent)} did not answer, and may run it or have a newer "
                + $"definition. If you are sure that neither is the case, repeat the command with --on {node}.");
        if ((guest.Obstacle ?? DataLossRefusal(guest.Definition, request.AcceptsDataLoss)) is { } obstacle)
            throw new FormatException($"{refused} {obstacle}");
        var definition = request.Change(guest.Definition);
        if (IsFollowed(definition) && !definition.HasHardwareOf(guest.Definition))
            throw new FormatException(
                $"{refused} Its hardware is set {(isShared ? "in Proxmox" : "with 'virsh edit'")}, not with options of 'add'.");
        var id = (isShared ? null : request.Id) ?? (guest.HasId ? definition.Id : FoundGuest.TakeFreeId(_taken));
        var state = request.State ?? (guest.IsOff ? RequestedState.Stopped : RequestedState.Started);
        var alsoOn = copies.Where(copy => copy.Node != node && copy.Guest.Definition.Uuid == definition.Uuid);
        var command = new AddResource(definition with { Id = id }, state) { Node = node };
        return new Candidate(guest, command, [.. alsoOn.Select(copy => copy.Node)]);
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
