using AkkaHa.Api;
using AkkaHa.Cli.Commands;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Node;
using AkkaHa.Node.Diagnostics;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AkkaHa.Cli.Daemon;

/// <summary><c>akkaha node run --config FILE</c>: the node's daemon.</summary>
internal static class NodeRun
{
    // A clean leave of the cluster takes a few seconds.
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Runs the node until it is stopped. Its guests keep running.</summary>
    public static async Task<int> Run(FileInfo config, CancellationToken stop)
    {
        var notifyWhen = ReadyNotice.Take();
        var settings = SettingsReader.ReadFile(config.FullName);
        var time = SystemClock.Instance;
        var devices = new DeviceFactory(time, new ToolRunner(time), CompanionProgram.Lab.CommandLine("embedded-guest", "--"),
            [.. SelfCommand.Current(), HiddenCommands.WatchdogFeederName, "--"]);
        using var loggers = DaemonLogging.Create();
        var daemon = new NodeDaemon(settings, devices, time, loggers);
        var api = new ApiService(settings, daemon.Gateway, time, loggers);
        using var host = Build(daemon, api);
        _ = notifyWhen(Task.WhenAny(api.Answering, daemon.Idle));
        var service = host.Services.GetRequiredService<NodeService>();
        await host.StartAsync(stop).ConfigureAwait(false);
        var stopped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var registration = stop.Register(() => stopped.TrySetResult());
        var finished = await Task.WhenAny(service.ExecuteTask ?? Task.CompletedTask, stopped.Task).ConfigureAwait(false);
        await finished.ConfigureAwait(false);
        await host.StopAsync(CancellationToken.None).ConfigureAwait(false);
        return ExitCodes.Ok;
    }

    private static IHost Build(NodeDaemon daemon, ApiService api)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(new NodeService(daemon, SystemClock.Instance));
        builder.Services.AddHostedService(services => services.GetRequiredService<NodeService>());
        builder.Services.AddHostedService(_ => api);
        builder.Services.AddHostedService(_ => new ClusterMeter(daemon.Gateway, SystemClock.Instance));
        builder.Services.Configure<HostOptions>(o =>
        {
            o.BackgroundServiceExceptionBehavior = BackgroundServiceExceptionBehavior.Ignore;
            o.ShutdownTimeout = StopTimeout;
            // Open API connections must not delay the node's stop.
            o.ServicesStopConcurrently = true;
        });
        return builder.Build();
    }
}
