using System.Net.Sockets;
using AkkaHa.Cli.Commands.Doctor;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Inventory.Pacemaker;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Node;
using AkkaHa.Node.Checks;
using AkkaHa.Node.Drills;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Setup;

/// <summary>
/// The last part of <c>akkaha setup</c>: starts the daemon. If all nodes are up, it offers to replace the
/// platform's own HA, runs <c>doctor</c>, and offers a failover drill.
/// </summary>
internal sealed class FirstStart(string file, Questions? questions, TimeProvider time)
{
    public const string Service = "systemctl enable --now akkaha";

    private static readonly TimeSpan _formTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan _heartbeatTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan _connectTimeout = TimeSpan.FromSeconds(2);

    public static bool HasSystemd => Directory.Exists("/run/systemd/system");

    /// <summary>Returns false if the platform's own HA was to be replaced, and still manages the guests.</summary>
    /// <param name="starts">Whether to start the daemon.</param>
    /// <param name="next">The steps to list first, which are for other nodes.</param>
    /// <param name="stop">Cancels waiting. Nothing that was written or started is undone.</param>
    public async Task<bool> Run(bool starts, IEnumerable<string> next, CancellationToken stop)
    {
        var settings = SettingsReader.ReadFile(file);
        var runs = starts && await RunProcess(Service.Split(' '), stop).ConfigureAwait(false) == 0;
        var isComplete = runs && await IsComplete(settings, stop).ConfigureAwait(false);
        // Nothing must push its reasons off the screen.
        if (isComplete && Platform(settings)?.TakeOverCommand is [_, ..] takeOver
            && await Akkaha(stop, [.. takeOver, "--config", file]).ConfigureAwait(false) != ExitCodes.Ok)
            return false;
        // The switch may have changed the watchdog's settings.
        settings = SettingsReader.ReadFile(file);
        var incumbent = Platform(settings) is { HasOwnHaGuests: true } platform ? platform.Title : null;
        // Before that, most of its findings would only say that nodes are missing.
        if (isComplete)
            await RunDoctor(settings, stop).ConfigureAwait(false);
        else if (incumbent is null)
            await ShowUnmetRequirements(settings).ConfigureAwait(false);
        if (incumbent is not null)
            Console.WriteLine($"Until the switch, {incumbent}'s HA protects its guests, and AkkaHa has no watchdog.");
        else if (!settings.Self.IsArbiter)
            AnsiConsole.Write(FailureOutlook.Table(settings));

        var target = DrillTarget(settings);
        var drill = target is { } node ? DrillArguments(settings, node) : [];
        var hasGuests = !isComplete || await HasUnmanagedGuests(settings).ConfigureAwait(false);
        if (!hasGuests && target is not null && await IsDrillWanted(settings, target.Value).ConfigureAwait(false))
        {
            await Akkaha(stop, drill).ConfigureAwait(false);
            return true;
        }

        List<string> steps =
            [.. next, .. runs ? Array.Empty<string>() : [HasSystemd ? Service : $"akkaha node run --config {file}"]];
        if (Platform(settings)?.TakeOverCommand is [_, ..] pending)
            steps.Add($"{(isComplete ? "" : "unless the last setup does it: ")}akkaha {string.Join(' ', pending)}");
        if (!isComplete)
            steps.Add("once all nodes run: akkaha doctor");
        if (settings.Alerts is { Mail: not null } or { WebHook: not null })
            steps.Add("akkaha alerts test");
        if (!settings.Self.IsArbiter && PacemakerHost.IsRunning)
            steps.Add("akkaha pacemaker switch-over");
        else if (hasGuests && incumbent is null && !settings.Self.IsArbiter)
            steps.Add($"akkaha add --all{(HasReplication(settings) ? " --replicated" : "")}");
        if (target is not null)
            steps.Add($"akkaha {string.Join(' ', drill)}");
        if (target is { } host && settings.FenceLevels.ContainsKey(host) && FailureOutlook.HasProvingWatchdog(settings))
            steps.Add($"akkaha drill run power-off {host} --watchdog --rto 150s");
        if (steps.Count > 0)
            Console.WriteLine($"{Environment.NewLine}Next:");
        foreach (var step in steps)
            Console.WriteLine($"  {step}");
        return true;
    }

    private static string[] DrillArguments(NodeSettings settings, NodeName node)
    {
        // The wait for a watchdog can take most of the default limit.
        string[] limit = settings.FenceLevels.ContainsKey(node) ? [] : ["--rto", "90s"];
        return ["drill", "run", "power-off", node.Value, "--canary", .. limit];
    }

    private async Task<bool> IsDrillWanted(NodeSettings settings, NodeName target)
    {
        var fault = settings.FenceLevels.ContainsKey(target)
            ? $"powers {target} off and on again"
            : $"has the watchdog of {target} reset it";
        var question = $"Run a failover drill now? It starts a tiny test guest, then {fault}. No other guest is at risk.";
        return questions is not null && await questions.ConfirmAsync(question, byDefault: false).ConfigureAwait(false);
    }

    private static IClusterPlatform? Platform(NodeSettings settings) =>
        settings.Self.IsArbiter ? null : settings.DefaultDriver.Setup as IClusterPlatform;

    private static bool HasReplication(NodeSettings settings) =>
        settings.DefaultDriver.Setup is IClusterPlatform platform && platform.ReplicatedStorages().Count > 0;

    // A drill is refused if it would stop one.
    private static async Task<bool> HasUnmanagedGuests(NodeSettings settings)
    {
        var endpoint = NodeEndpoint.Of(settings);
        await using var client = OperatorClient.Start(endpoint);
        try
        {
            var found = await client.Ask(endpoint, FoundGuestsRequest.Instance).ConfigureAwait(false);
            return found.Nodes.Exists(node => node.Guests.Exists(guest => !guest.IsOff));
        }
        catch (OperatorException)
        {
            return true;
        }
    }

    private async Task ShowUnmetRequirements(NodeSettings settings)
    {
        var (minimum, _) = await new Checklist(settings, new ToolRunner(time), time).RunAsync(null, null, null)
            .ConfigureAwait(false);
        foreach (var point in minimum.Where(point => point.Problem is not null))
            Console.WriteLine($"!!  {point.Name}: {point.Problem}.\n      {point.Remedy}");
    }

    /// <summary>The node for a first drill; null without fencing, or without a storage for the canary.</summary>
    private static NodeName? DrillTarget(NodeSettings settings)
    {
        if (CanaryFactory.DefaultDisk(settings) is null)
            return null;
        // The other hosts were set up like this one.
        var hasWatchdogs = FailureOutlook.HasProvingWatchdog(settings);
        return settings.Nodes.Values.LastOrDefault(node =>
            !node.IsArbiter && node.Name != settings.Node && (hasWatchdogs || settings.FenceLevels.ContainsKey(node.Name)))?.Name;
    }

    // A storage heartbeat begins a few seconds after the cluster. Until then, doctor would advise other timeouts.
    private async Task RunDoctor(NodeSettings settings, CancellationToken stop)
    {
        var (saved, began) = (new FreezeFile(settings.Hypervisor.RunDirectory), time.GetTimestamp());
        var isDue = !settings.Self.IsArbiter && FreezeSetup.HasHeartbeat(settings);
        while (isDue && saved.Load()?.State.IsPermitted != true && time.GetElapsedTime(began) < _heartbeatTimeout)
            await Task.Delay(TimeSpan.FromSeconds(1), time, stop).ConfigureAwait(false);
        await Akkaha(stop, "doctor", "--brief", "--config", file).ConfigureAwait(false);
    }

    /// <summary>
    /// Whether all nodes have joined. Waits for the cluster to form only if all of them already listen.
    /// </summary>
    private async Task<bool> IsComplete(NodeSettings settings, CancellationToken stop)
    {
        foreach (var peer in settings.Nodes.Values.Where(n => n.Name != settings.Node))
        {
            if (!await Listens(peer, stop).ConfigureAwait(false))
                return false;
        }

        if (settings.Api.Socket is not { } socket)
            return false;
        Console.WriteLine("All nodes are up; the cluster is forming.");
        for (var began = time.GetTimestamp();
            time.GetElapsedTime(began) < _formTimeout;
            await Task.Delay(TimeSpan.FromSeconds(1), time, stop).ConfigureAwait(false))
        {
            try
            {
                var endpoint = NodeEndpoint.Of(socket);
                await using var client = OperatorClient.Start(endpoint);
                var status = await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false);
                var haveAllJoined = status is { IsStale: false, IsQuorate: true }
                    && status.Nodes.Count(n => n.IsMember && n.IsReachable) == settings.Nodes.Count;
                if (haveAllJoined)
                    return true;
            }
            catch (OperatorException)
            {
                // The daemon is not up yet.
            }
        }

        return false;
    }

    public static async Task<bool> Listens(PeerSettings peer, CancellationToken stop)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timeout.CancelAfter(_connectTimeout);
        using var connection = new TcpClient();
        try
        {
            await connection.ConnectAsync(peer.Host, peer.Port, timeout.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (e is SocketException || (e is OperationCanceledException && !stop.IsCancellationRequested))
        {
            return false;
        }
    }

    /// <summary>Runs another command in a child process, which prints its own output and can fail on its own.</summary>
    private static Task<int> Akkaha(CancellationToken stop, params string[] arguments) =>
        RunProcess([Environment.ProcessPath!, .. arguments], stop);

    public static Task<int> RunProcess(IReadOnlyList<string> command, CancellationToken stop) =>
        TerminalTool.RunAsync(command[0], command.Skip(1), new Dictionary<string, string>(), stop);
}
