using System.Diagnostics;
using AkkaHa.Client;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Node;
using AkkaHa.Node.Settings;
using AkkaHa.TestSupport;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AkkaHa.Api.Tests;

[Collection(RealTimeCollection.Name)]
[Trait("Tier", "System")]
public sealed class EmbeddedWatchdogTests : IDisposable
{
    private const string HookSwitch = "System.StartupHookProvider.IsSupported";

    private readonly string _directory = Directory.CreateTempSubdirectory("akkaha-feeder-").FullName;
    private readonly CancellationTokenSource _timeout = new(TimeSpan.FromMinutes(3));
    private readonly List<Process> _programs = [];

    private string Watchdog => $"{_directory}/watchdog";

    private IEnumerable<int> Feeders => ProcFs.ProcessIds().Where(pid => BestEffort.ReadText($"/proc/{pid}/cmdline")
        ?.Contains($"watchdog-feeder\0--device\0emulated:{Watchdog}", StringComparison.Ordinal) == true);

    public void Dispose()
    {
        _programs.ForEach(Kill);
        Feeders.Select(Process.GetProcessById).ToList().ForEach(Kill);
        _timeout.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task The_feeder_of_an_embedded_node_outlives_it_ignores_SIGTERM_and_serves_the_next()
    {
        var file = Configure($"emulated:{Watchdog}");
        var settings = DeviceFactory.FeederOf(SettingsReader.ReadFile(file));
        var feeder = new FeederClient(settings, [], TimeProvider.System);
        async Task<long> DeadlineAsync() => (await feeder.TryStatusAsync(_timeout.Token))?.DeadlineNanos ?? 0;

        var first = Start(file);
        await Until(first, async () => await DeadlineAsync() > 0);
        var process = Assert.Single(Feeders);
        Kill(first);
        using (var signal = Process.Start("sh", ["-c", $"kill -TERM {process}"]))
            await signal.WaitForExitAsync(_timeout.Token);
        var (second, deadline) = (Start(file), await DeadlineAsync());
        await Until(second, async () => await DeadlineAsync() > deadline);

        Assert.Equal(process, Assert.Single(Feeders));
    }

    [Fact]
    public async Task A_program_without_startup_hooks_is_refused_instead_of_being_started_again()
    {
        AppContext.SetSwitch(HookSwitch, false);
        try
        {
            using var host = Build(Configure($"emulated:{Watchdog}"));
            var devices = host.Services.GetRequiredService<DeviceFactory>();

            var refused = await Assert.ThrowsAsync<InvalidOperationException>(
                () => devices.WatchdogAsync(host.Services.GetRequiredService<NodeSettings>(), _timeout.Token));

            Assert.Contains("StartupHookSupport=true", refused.Message, StringComparison.Ordinal);
        }
        finally
        {
            AppContext.SetSwitch(HookSwitch, true);
        }
    }

    [Fact]
    public async Task The_shutdown_timeout_of_the_program_does_not_cut_an_orderly_stop_short()
    {
        using var host = Build(Configure("none"));
        var events = host.Services.GetRequiredService<IAkkaHaClient>().WatchAsync(stop: _timeout.Token);
        await host.StartAsync(_timeout.Token);
        await events.OfType<ClusterEvent.NodeAdmitted>().FirstAsync(_timeout.Token);
        var node = host.Services.GetServices<IHostedService>().OfType<NodeService>().Single();

        await node.StopAsync(new CancellationToken(canceled: true));

        Assert.True(node.ExecuteTask!.IsCompletedSuccessfully);
        await host.StopAsync(_timeout.Token);
    }

    private static void Kill(Process process)
    {
        process.Kill();
        process.WaitForExit();
    }

    private static IHost Build(string file)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddAkkaHa(file);
        return builder.Build();
    }

    private Process Start(string file)
    {
        var dotnet = Environment.ProcessPath is { } path && Path.GetFileName(path) == "dotnet" ? path : "dotnet";
        _programs.Add(Process.Start(new ProcessStartInfo(dotnet, [GetType().Assembly.Location, file])
        {
            Environment = { ["DOTNET_STARTUP_HOOKS"] = GetType().Assembly.GetName().Name },
            RedirectStandardError = true,
        })!);
        return _programs[^1];
    }

    private async Task Until(Process program, Func<Task<bool>> condition)
    {
        while (!await condition())
        {
            if (program.HasExited)
                Assert.Fail($"The program has exited: {await program.StandardError.ReadToEndAsync(_timeout.Token)}");
            await Task.Delay(50, _timeout.Token);
        }
    }

    private string Configure(string watchdog)
    {
        File.WriteAllText($"{_directory}/boot-id", Guid.NewGuid().ToString());
        File.WriteAllText($"{_directory}/machine-id", Guid.NewGuid().ToString("N"));
        File.WriteAllText($"{_directory}/node.conf", $$"""
            akkaha {
              node = pve1
              data-directory = "{{_directory}}/data"
              nodes.pve1.address = "127.0.0.1:{{Ports.Free()}}"
              host { boot-id-file = "{{_directory}}/boot-id", machine-id-file = "{{_directory}}/machine-id" }
              hypervisor { type = exec, run-directory = "{{_directory}}/run", exec.command = ["/bin/false"] }
              watchdog { device = "{{watchdog}}", proves-on-virtual-host = on }
            }
            """);
        return $"{_directory}/node.conf";
    }
}
