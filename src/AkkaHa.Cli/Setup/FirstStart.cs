using System.Diagnostics;
using System.Net.Sockets;
using AkkaHa.Devices.Drivers;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Checks;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Setup;

/// <summary>
/// The last part of <c>akkaha setup</c>: starts the daemon. If all nodes are up, it runs <c>doctor</c> and offers a
/// failover drill.
/// </summary>
internal sealed class FirstStart(string file, TimeProvider time)
{
    private const string Canary = "vm:900";
    private const string Service = "systemctl enable --now akkaha";

    private static readonly TimeSpan _formTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan _startTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan _connectTimeout = TimeSpan.FromSeconds(2);

    private static bool HasSystemd => Directory.Exists("/run/systemd/system");

    /// <param name="start">Whether to start the daemon; null to ask, if there is a terminal.</param>
    /// <param name="next">The steps to list first, which are for other nodes.</param>
    /// <param name="stop">Cancels waiting. Nothing that was written or started is undone.</param>
    public async Task Run(bool? start, IEnumerable<string> next, CancellationToken stop)
    {
        var settings = SettingsReader.ReadFile(file);
        var runs = (start ?? (Terminal.CanAsk && HasSystemd && Confirmed("Start the daemon now, and at each boot?", true)))
            && await RunProcess(Service.Split(' '), stop).ConfigureAwait(false) == 0;
        if (runs)
            await WaitForDaemon(settings, stop).ConfigureAwait(false);
        var isComplete = runs && await IsComplete(settings, stop).ConfigureAwait(false);
        // Before that, most of its findings would only say that nodes are missing.
        if (isComplete)
            await Akkaha(stop, "doctor", "--config", file).ConfigureAwait(false);
        else
            await ShowUnmetRequirements(settings).ConfigureAwait(false);
        var drill = Drill(settings);
        if (isComplete && drill.Length > 0 && Terminal.CanAsk && Confirmed(
            $"Run a failover drill now? It starts a 16 MiB test guest, then powers {drill[^1][^1]} off and on again. "
            + "No other guest is at risk.",
            false))
        {
            foreach (var step in drill)
            {
                if (await Akkaha(stop, step).ConfigureAwait(false) != 0)
                    break;
            }

            return;
        }

        List<string> steps =
            [.. next, .. runs ? Array.Empty<string>() : [HasSystemd ? Service : $"akkaha node run --config {file}"]];
        if (!isComplete)
            steps.Add("once all nodes run: akkaha doctor");
        if (settings.Alerts is { Mail: not null } or { WebHook: not null })
            steps.Add("akkaha alerts test");
        steps.AddRange(drill.Select(step => $"akkaha {string.Join(' ', step)}"));
        await Console.Out.WriteLineAsync($"{Environment.NewLine}Next:").ConfigureAwait(false);
        foreach (var step in steps)
            await Console.Out.WriteLineAsync($"  {step}").ConfigureAwait(false);
    }

    private async Task ShowUnmetRequirements(NodeSettings settings)
    {
        var (minimum, _) = await new Checklist(settings, new ToolRunner(time), time).RunAsync(null, null, null)
            .ConfigureAwait(false);
        foreach (var point in minimum.Where(point => point.Problem is not null))
            Console.WriteLine($"!!  {point.Name}: {point.Problem}.\n      {point.Remedy}");
    }

    /// <summary>The commands for a first failover drill; none without a fence device and a shared storage.</summary>
    private static string[][] Drill(NodeSettings settings) =>
        settings.Storages.Values.Select(s => s.Definition).FirstOrDefault(s => s.KeepsRecords) is { } storage
        && settings.Nodes.Values.LastOrDefault(n =>
            !n.IsArbiter && n.Name != settings.Node && settings.FenceLevels.ContainsKey(n.Name)) is { } node
            ?
            [
                [
                    "drill", "canary", Canary, "--disk",
                    settings.DefaultDriver.Setup is IClusterPlatform
                        ? $"{storage.Name}:auto"
                        : $"{storage.Name}:{storage.PathOf("akkaha-canary.raw")}",
                    "--on", node.Name.Value, "--wait",
                ],
                ["drill", "run", "power-off", node.Name.Value],
            ]
            : [];

    // systemctl returns before the daemon listens, and the checks would then report it as down.
    private async Task WaitForDaemon(NodeSettings settings, CancellationToken stop)
    {
        var began = time.GetTimestamp();
        while (time.GetElapsedTime(began) < _startTimeout && !await Listens(settings.Self, stop).ConfigureAwait(false))
            await Task.Delay(TimeSpan.FromMilliseconds(200), time, stop).ConfigureAwait(false);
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
        await Console.Out.WriteLineAsync("All nodes are up; the cluster is forming.").ConfigureAwait(false);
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

    private static async Task<bool> Listens(PeerSettings peer, CancellationToken stop)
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

    private static bool Confirmed(string question, bool defaultAnswer) =>
        AnsiConsole.Prompt(new ConfirmationPrompt(Markup.Escape(question)) { DefaultValue = defaultAnswer });

    /// <summary>Runs another command in a child process, which prints its own output and can fail on its own.</summary>
    private static Task<int> Akkaha(CancellationToken stop, params string[] arguments) =>
        RunProcess([Environment.ProcessPath!, .. arguments], stop);

    private static async Task<int> RunProcess(IReadOnlyList<string> command, CancellationToken stop)
    {
        using var process = Process.Start(new ProcessStartInfo(command[0], command.Skip(1)))
            ?? throw new InvalidOperationException($"{command[0]} could not be started.");
        await process.WaitForExitAsync(stop).ConfigureAwait(false);
        return process.ExitCode;
    }
}
