using System.Collections.Immutable;
using System.CommandLine;
using AkkaHa.Cli.Commands.Guests;
using AkkaHa.Cli.Commands.Proxmox;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Cluster;

/// <summary><c>akkaha cluster uninstall</c>. If it is interrupted, the same command finishes the rest.</summary>
internal sealed class UninstallCommand(OperatorClient client, NodeEndpoint endpoint, CancellationToken stop)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan StepTimeout = TimeSpan.FromMinutes(2);

    public static Command Create()
    {
        var yes = new Option<bool>("--yes") { Description = "Do not ask for confirmation." };
        const string Description = "Take AkkaHa off all nodes. Guests keep running, without HA.";
        return OperatorCommand.Create("uninstall", Description, [], [yes], parsed =>
            parsed.GetValue(yes) || Terminal.CanAsk
                ? (client, endpoint, stop) => new UninstallCommand(client, endpoint, stop).RunAsync(parsed.GetValue(yes))
                : throw new FormatException("This ends HA on all nodes. To confirm: akkaha cluster uninstall --yes"));
    }

    private async Task<int> RunAsync(bool isConfirmed)
    {
        var status = await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false);
        var known = await client.Ask(endpoint, new ResourceQuery(null)).ConfigureAwait(false);
        var guests = known.Resources.FindAll(guest => !guest.Removed);
        var isArmed = !ProblemList.Of(status).Any(problem => problem.Kind == ProblemKinds.Disarmed);
        var isResumed = guests.IsEmpty && !isArmed;
        if (!isResumed && Refusal(status, guests, isArmed) is { } refusal)
            throw new OperatorException($"Nothing was changed: {refusal}");
        var nodes = await CheckAsync([.. status.Nodes.Select(node => node.Name)], isResumed).ConfigureAwait(false);
        var question = $"Take AkkaHa off {string.Join(", ", nodes)}? Guests keep running, and their rules are lost.";
        var returnsToProxmox = SwitchBack.IsDue;
        if (returnsToProxmox)
            question = $"Take AkkaHa off {string.Join(", ", nodes)}? Guests keep running, under Proxmox's own HA.";
        if (!isConfirmed && !await new Questions(stop).ConfirmAsync(question, byDefault: false).ConfigureAwait(false))
            throw new OperatorException("Nothing was changed.");
        if (returnsToProxmox)
        {
            await new SwitchBack(SwitchSteps.Of(endpoint, stop)).Run(() => Task.FromResult(true)).ConfigureAwait(false);
            // That has restarted the daemon, and ended this connection.
            await using var fresh = OperatorClient.Start(endpoint);
            return await new UninstallCommand(fresh, endpoint, stop).RunAsync(isConfirmed: true).ConfigureAwait(false);
        }

        if (!isResumed)
        {
            await RemoveAsync(guests, nodes).ConfigureAwait(false);
            await Submit(new SetArmed(false, "AkkaHa is being uninstalled")).ConfigureAwait(false);
        }

        await Task.WhenAll(nodes.Select(AwaitReadyAsync)).ConfigureAwait(false);
        var stopped = await Task.WhenAll(nodes.Select(StopAsync)).ConfigureAwait(false);
        await ProxmoxCommand.CloseFirewallAsync().ConfigureAwait(false);
        foreach (var canary in guests.Where(guest => guest.Definition.IsCanary))
            Console.WriteLine($"The canary {canary.Id} is stopped. {CanaryRemoval(canary)}");
        if (stopped.Contains(false))
            return ExitCodes.Failed;
        Console.WriteLine("To delete the program and its files, run on each node: apt purge akkaha");
        return ExitCodes.Ok;
    }

    private static string? Refusal(StatusReply status, ImmutableList<ResourceRecord> guests, bool isArmed)
    {
        static bool IsBusy(ResourceRecord guest) => guest.Requested != RequestedState.Ignored
            && guest.Actual is not (ActualState.Started or ActualState.Stopped or ActualState.Error);
        return status.IsStale ? "no CRM answers. See: akkaha status"
            : !isArmed ? "a disarmed cluster cannot hand its guests back. Run: akkaha arm"
            : guests.Find(IsBusy) is { } busy ? $"{busy.Id} is neither started nor stopped. See: akkaha explain {busy.Id}"
            : null;
    }

    private static string CanaryRemoval(ResourceRecord canary) => canary.Definition.Driver is { IsShared: true }
        ? FormattableString.Invariant($"To delete it, run on {canary.LastNode}: qm destroy {canary.Id.Number} --purge")
        : $"You can delete its disk {string.Join(", ", canary.Definition.Disks.Select(disk => disk.Path))}.";

    /// <summary>The nodes to uninstall. After an interruption, some of them are gone already.</summary>
    private async Task<List<NodeName>> CheckAsync(List<NodeName> all, bool isResumed)
    {
        var answers = await Task.WhenAll(all.Select(node => client.Send(endpoint, new UninstallRequest(node, IsCheck: true))))
            .ConfigureAwait(false);
        foreach (var refused in answers.OfType<CommandRefused>())
        {
            var isSilent = refused.MayBeCommitted;
            if (!isResumed || !isSilent)
            {
                var remedy = isSilent ? " Bring it back, or run: akkaha node remove NODE" : "";
                throw new OperatorException($"Nothing was changed: {refused.Reason}{remedy}");
            }

            Console.WriteLine($"{refused.Reason} If its daemon still runs, repeat this command there.");
        }

        return [.. all.Where((_, at) => answers[at] is UninstallReply)];
    }

    private async Task RemoveAsync(ImmutableList<ResourceRecord> guests, List<NodeName> nodes)
    {
        if ((await client.Ask(endpoint, new OptionsQuery()).ConfigureAwait(false)).Options.AutoProtect)
            await Submit(new SetOptions(AutoProtect: false)).ConfigureAwait(false);
        foreach (var guest in guests)
        {
            if (guest is { Definition.IsCanary: true, IsWanted: true, Actual: ActualState.Started })
            {
                await Submit(new SetRequested(guest.Id, RequestedState.Stopped) { StopWithin = TimeSpan.Zero })
                    .ConfigureAwait(false);
                await WaitOption.Until(StepTimeout, client, endpoint, guest.Id, RequestedState.Stopped, stop)
                    .ConfigureAwait(false);
            }

            await Submit(new RemoveResource(guest.Id) { Purge = true, OptsOut = true }).ConfigureAwait(false);
            Console.WriteLine($"{guest.Id} is no longer managed");
        }

        // A disarmed node would not restore their autostart and hookscript any more.
        var released = guests.ConvertAll(guest => guest.Id);
        await Task.WhenAll(nodes.Select(
            node => client.Ask(endpoint, new UninstallRequest(node, IsCheck: true) { Released = released })))
            .WaitAsync(stop).ConfigureAwait(false);
    }

    private async Task AwaitReadyAsync(NodeName node)
    {
        var (time, check) = (SystemClock.Instance, new UninstallRequest(node, IsCheck: true));
        for (var began = time.GetTimestamp(); !(await client.Ask(endpoint, check).ConfigureAwait(false)).IsReady;)
        {
            if (time.GetElapsedTime(began) > StepTimeout)
                throw new OperatorException($"{node} is not disarmed, or has guests. See: akkaha status");
            await Task.Delay(PollInterval, time, stop).ConfigureAwait(false);
        }
    }

    private async Task<bool> StopAsync(NodeName node)
    {
        var answer = await client.Send(endpoint, new UninstallRequest(node, IsCheck: false)).ConfigureAwait(false);
        var isStopping = answer is UninstallReply { IsReady: true };
        Console.WriteLine(isStopping
            ? $"{node} ends its daemon for good"
            : $"{node} has not confirmed. Run there: akkaha cluster uninstall");
        return isStopping;
    }

    private Task<CommandAccepted> Submit(LogCommand command) => client.Ask(endpoint, new Submit(command));
}
