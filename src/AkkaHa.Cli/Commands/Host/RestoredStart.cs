using System.Collections.Immutable;
using AkkaHa.Cli.Setup;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Node.Settings;
using AkkaHa.Node.State;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Host;

/// <summary>
/// <c>akkaha state restore --start</c>: gives the commands that let a restored node continue alone. The cluster ends
/// up disarmed.
/// </summary>
/// <param name="settings">The restored node.</param>
/// <param name="areOthersOff">The operator's word that all other machines of the cluster are off.</param>
/// <param name="stop">Cancels waiting.</param>
internal sealed class RestoredStart(NodeSettings settings, bool areOthersOff, CancellationToken stop)
{
    private static readonly TimeSpan StepTimeout = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    // Not kept: the socket appears only when the daemon has started.
    private NodeEndpoint Endpoint => NodeEndpoint.Of(settings);

    /// <summary>Refuses, before the state log is replaced, what could not be completed.</summary>
    public static async Task CheckAsync(NodeSettings settings, string backup, bool areOthersOff)
    {
        if (settings.Tls is { } tls && !File.Exists(tls.Certificate))
        {
            throw new StateException($"{tls.Certificate} does not exist, and only a backup with --secrets has it. Copy "
                + "/etc/akkaha/secrets here, or delete /etc/akkaha and run 'akkaha setup --start false'. Then restore again.");
        }

        var state = (await StateStore.Verify(backup, settings.Node).ConfigureAwait(false)).State;
        if (!areOthersOff && IsNewMachine(settings, state))
        {
            throw new StateException($"This is not the machine that was {settings.Node}. Make sure that the old one and "
                + "all other nodes are off, or guests will run twice. Then add --i-know-it-is-off.");
        }
    }

    private static bool IsNewMachine(NodeSettings settings, ClusterState state) =>
        state.Nodes.GetValueOrDefault(settings.Node)?.IsMachine(HostFacts.ReadMachineId(settings.MachineIdFile)) == false;

    public async Task RunAsync(StateContent restored, ImmutableSortedSet<NodeName> others)
    {
        await StartDaemonAsync().ConfigureAwait(false);
        await RetryAsync(client => client.Ask(Endpoint, QuorumRequest.Instance)).ConfigureAwait(false);
        if (restored.Replica.Learns is not null)
        {
            var order = new ForceExpected(1, others, areOthersOff) { Disarms = true };
            await RetryAsync(client => client.Ask(Endpoint, order)).ConfigureAwait(false);
            Console.WriteLine($"{settings.Node} continues without {string.Join(", ", others)}");
        }

        if (IsNewMachine(settings, restored.State))
            await ReplaceMachineAsync(restored.State).ConfigureAwait(false);
        Console.WriteLine("Next:");
        foreach (var node in others)
        {
            Console.WriteLine($"  on {node}, if it is new:  akkaha setup --join {settings.Self.Host} --name {node} --replace --start");
            Console.WriteLine($"  otherwise start it once it can reach {settings.Node}, and run:  akkaha voter add {node}");
        }

        Console.WriteLine("  review the guests in 'akkaha status', and run:  akkaha arm");
    }

    private async Task StartDaemonAsync()
    {
        if (await FirstStart.RunProcess(FirstStart.Service.Split(' '), stop).ConfigureAwait(false) != 0)
            throw new OperatorException("The state is restored, but the daemon does not start. See: akkaha node check");
    }

    // Only an armed cluster takes a confirmation. It starts no guest, because it has admitted no machine yet.
    private async Task ReplaceMachineAsync(ClusterState state)
    {
        await SubmitAsync(new SetArmed(true, "the old machines are being confirmed as off")).ConfigureAwait(false);
        foreach (var boot in state.Nodes.Values.Select(node => node.Admitted).OfType<Boot>())
        {
            // This host answers at its old address. The others were checked when they were excluded.
            var confirmation = new ConfirmOff(boot.Node, boot.Id) { IsForced = true };
            await RetryAsync(client => client.Ask(Endpoint, confirmation)).ConfigureAwait(false);
        }

        await SubmitAsync(new SetArmed(false, "it was restored from a backup")).ConfigureAwait(false);
        await SubmitAsync(new ReplaceMachine(settings.Node)).ConfigureAwait(false);
        Console.WriteLine($"this machine has replaced the old {settings.Node}");
    }

    private Task SubmitAsync(LogCommand command) => RetryAsync(client => client.Ask(Endpoint, new Submit(command)));

    // Each step is refused until the daemon has got far enough, and can be repeated.
    private async Task RetryAsync(Func<OperatorClient, Task> step)
    {
        var (time, began) = (SystemClock.Instance, SystemClock.Instance.GetTimestamp());
        for (string? shown = null; ; await Task.Delay(Pause, time, stop).ConfigureAwait(false))
        {
            try
            {
                await using var client = OperatorClient.Start(Endpoint);
                await step(client).ConfigureAwait(false);
                return;
            }
            catch (OperatorException e) when (time.GetElapsedTime(began) < StepTimeout)
            {
                if (e.Message != shown && time.GetElapsedTime(began) > 15 * Pause)
                    Console.WriteLine($"waiting: {shown = e.Message}");
            }
        }
    }
}
