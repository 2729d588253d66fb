using AkkaHa.Cli.Import;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Proxmox;

/// <summary>Hands guests from AkkaHa to ha-manager, which ignores each until AkkaHa has released it.</summary>
internal static class SwitchBack
{
    public static async Task<int> Run(
        OperatorClient client, NodeEndpoint endpoint, SwitchSteps steps, CancellationToken stop)
    {
        var view = steps.ReadQuorate();
        var known = await client.Resources(endpoint, null).ConfigureAwait(false);
        if (known.IsStale)
            throw new InvalidOperationException("Nothing was changed: no CRM answers. See: akkaha status");
        var guests = known.Resources.FindAll(guest => guest.Definition.Driver?.Name == DriverDefinition.Proxmox);
        if (guests.Find(guest => guest.Actual is not (ActualState.Started or ActualState.Stopped)) is { } busy)
        {
            throw new InvalidOperationException(
                $"Nothing was changed: {busy.Id} is neither started nor stopped. See: akkaha explain {busy.Id}");
        }

        var handed = guests.FindAll(guest => !guest.Definition.IsCanary && !view.IsHaManaged(guest.Id));
        var hasRules = File.Exists("/usr/share/perl5/PVE/HA/Rules.pm");
        var directory = steps.Host.Etc + "/ha";
        var ha = ProxmoxHa.Read(directory, await SwitchSteps.Nodes(client, endpoint).ConfigureAwait(false));
        var export = new ProxmoxHaExport(ha, hasRules, handed.ConvertAll(guest => guest.Definition));
        foreach (var loss in export.Losses(known.Groups, known.Rules))
            Console.WriteLine($"Not carried over: {loss}");

        // An undo restores ha-manager's files before AkkaHa manages a guest again, or AkkaHa would yield to ha-manager.
        var files = new HaFiles(directory);
        var managed = handed.FindAll(guest => guest.Requested is RequestedState.Started or RequestedState.Stopped);
        await UndoableSteps.Run(
            [
                (() => Task.CompletedTask, RestoreFiles),
                .. export.Commands(known.Groups, known.Rules).Select(arguments => HaManager(arguments, undo: null)),
                .. managed.Select(Ignore),
                .. managed.Select(
                    guest => HaManager(["set", $"{guest.Id}", "--state", guest.Requested.Word()], RestoreFiles)),
            ],
            stop).ConfigureAwait(false);

        // ha-manager has all guests now. If a removal fails, the same command finishes the rest.
        foreach (var guest in guests)
        {
            var remove = new RemoveResource(guest.Id) { Purge = true };
            await steps.Do($"remove {guest.Id} from AkkaHa", () => client.Ask(endpoint, new Submit(remove)))
                .ConfigureAwait(false);
        }

        var result = $"Guests switched to ha-manager: {handed.Count}.";
        return await steps.Finish(client, endpoint, "akkaha proxmox watchdog --release", result).ConfigureAwait(false);

        Task RestoreFiles()
        {
            files.Restore();
            return Task.CompletedTask;
        }

        (Func<Task>, Func<Task>?) HaManager(string[] arguments, Func<Task>? undo) =>
            (() => steps.Run(["ha-manager", .. arguments]), undo);

        (Func<Task>, Func<Task>?) Ignore(ResourceRecord guest) =>
            (() => Request(guest.Id, RequestedState.Ignored), () => Request(guest.Id, guest.Requested));

        Task Request(ResourceId id, RequestedState state) => steps.Do(
            $"set {id} to {state.Word()} in AkkaHa",
            () => client.Ask(endpoint, new Submit(new SetRequested(id, state)) { SkipsAdmission = true }));
    }
}
