using System.Net;
using System.Threading.Channels;
using AkkaHa.Client;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.Services;
using AkkaHa.Node;
using AkkaHa.Node.Settings;
using AkkaHa.TestSupport;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AkkaHa.Api.Tests;

[Collection(RealTimeCollection.Name)]
public sealed class BuilderTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("akkaha-builder-").FullName;
    private readonly Channel<string> _log = Channel.CreateUnbounded<string>();
    private readonly CancellationTokenSource _timeout = new(TimeSpan.FromMinutes(3));
    private readonly int _port = Ports.Free();

    public void Dispose()
    {
        _timeout.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task A_diskless_service_runs_keeps_its_driver_when_edited_and_returns_after_a_restart_of_the_host()
    {
        var stop = _timeout.Token;
        await File.WriteAllTextAsync($"{_directory}/boot-id", Guid.NewGuid().ToString(), stop);
        await File.WriteAllTextAsync($"{_directory}/machine-id", Guid.NewGuid().ToString("N"), stop);
        using (var host = Build("mine.answer = 42", ha => ha
            .WithActors((_, _) => throw new InvalidOperationException("a bug in the host"))
            .WithActors((system, _) => _log.Writer.TryWrite(system.Settings.Config.GetString("mine.answer")))))
        {
            var cluster = host.Services.GetRequiredService<IAkkaHaClient>();
            var events = cluster.WatchAsync(stop: stop);
            await host.StartAsync(stop);
            Assert.Equal("42", await _log.Reader.ReadAsync(stop));
            await events.OfType<ClusterEvent.NodeAdmitted>().FirstAsync(stop);
            // The proxy for commands may find the CRM after the admission. A fresh status shows that it has.
            while ((await cluster.GetStatusAsync(stop)).Stale)
                await Task.Delay(50, stop);
            var resource = new NewResource { Id = "ct:1", Guest = new Guest(), DriverConfiguration = "world" };

            var refused = await Assert.ThrowsAsync<AkkaHaException>(() => cluster.AddResourceAsync(resource, stop));
            await cluster.AddResourceAsync(resource with { Driver = "greeter" }, stop);

            Assert.Equal(HttpStatusCode.BadRequest, refused.Status);
            Assert.Equal("hello world", await _log.Reader.ReadAsync(stop));
            Assert.Equal("ct:1", (await events.OfType<ClusterEvent.ResourceStarted>().FirstAsync(stop)).Id);
            Assert.Contains(await cluster.GetEventsAsync(stop: stop), e => e.By.Split('@') is [_, "pve1"]);
            var added = await cluster.GetResourceAsync("ct:1", stop);
            await cluster.ChangeResourceAsync("ct:1", added.Guest with { Name = "renamed" }, added.Digest, stop);
            await host.StopAsync(stop);
            Assert.Equal("stopped", await _log.Reader.ReadAsync(stop));
        }

        using var restarted = Build("akkaha.hypervisor.drivers.greeter.greeting = hi");
        await restarted.StartAsync(stop);
        Assert.Equal("hi world", await _log.Reader.ReadAsync(stop));
        await restarted.StopAsync(stop);
    }

    [Theory]
    [InlineData("fencing.devices.p.type = plgu", "or tasmota or plug")]
    [InlineData("fencing.devices.p.outlet = 9", "akkaha.fencing.devices.p.outlet is 9; expected")]
    [InlineData("fencing.devices.p.outlte = 2", "did you mean akkaha.fencing.devices.p.outlet?")]
    [InlineData("fencing.devices.p.host = pdu", "akkaha.fencing.devices.p.host is not a setting")]
    [InlineData("hypervisor.drivers.greeter.greting = x", "did you mean akkaha.hypervisor.drivers.greeter.greeting?")]
    [InlineData("hypervisor.drivers.greter.greeting = x", "did you mean akkaha.hypervisor.drivers.greeter?")]
    [InlineData("watchdog.device = /nonexistent/watchdog", "cannot guard the custom driver 'greeter'")]
    public void A_wrong_setting_is_refused_with_its_source(string setting, string expected)
    {
        var refused = Assert.Throws<SettingsException>(() =>
        {
            using var host = Build($"akkaha.{setting}");
            var settings = host.Services.GetRequiredService<NodeSettings>();
            host.Services.GetRequiredService<DeviceFactory>().FenceLevels(settings);
            host.Services.GetRequiredService<DeviceFactory>().Hypervisor(settings);
        });

        Assert.StartsWith("override", refused.Message, StringComparison.Ordinal);
        Assert.Contains(expected, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_custom_driver_runs_beside_the_default_one()
    {
        using var host = Build("akkaha.hypervisor.type = qemu");

        Assert.Equal(["qemu", "greeter"], host.Services.GetRequiredService<NodeSettings>().Hypervisor.Types);
    }

    [Fact]
    public void Bad_names_reserved_settings_and_a_missing_configuration_are_refused()
    {
        Assert.Throws<ArgumentException>(() => Build("", ha => ha.AddDriver<Greeter>("qemu")));
        Assert.Throws<ArgumentException>(() => Build("", ha => ha.AddFenceDevice<Plug>("a.b")));
        Assert.Throws<SettingsException>(() => Build("akka.cluster.roles = [mine]"));
        Assert.Throws<SettingsException>(() => new ServiceCollection().AddAkkaHa(_ => { }));
    }

    private IHost Build(string hocon, Action<AkkaHaBuilder>? more = null)
    {
        File.WriteAllText($"{_directory}/node.conf", $$"""
            akkaha {
              node = pve1
              data-directory = "{{_directory}}/data"
              nodes.pve1.address = "127.0.0.1:{{_port}}"
              host { boot-id-file = "{{_directory}}/boot-id", machine-id-file = "{{_directory}}/machine-id" }
              hypervisor { type = greeter, run-directory = "{{_directory}}/run", drivers.greeter.greeting = hello }
              fencing { devices.p { type = plug, outlet = 1, retries = 0 }, nodes.pve1 = [[p]] }
              log-level = ERROR
            }
            """);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(_log.Writer).AddAkkaHa(ha =>
        {
            ha.AddHoconFile($"{_directory}/node.conf").AddHocon(hocon, "override")
                .AddDriver<Greeter>("greeter").AddFenceDevice<Plug>("plug");
            more?.Invoke(ha);
        });
        return builder.Build();
    }

    private sealed class Greeter(DriverContext context, PluginSettings settings, ChannelWriter<string> log)
        : ServiceDriver(context)
    {
        private readonly string _greeting = settings.GetString("greeting");

        protected override async Task RunAsync(ServiceInstance instance, CancellationToken stop)
        {
            log.TryWrite($"{_greeting} {instance.Configuration}");
            await Task.WhenAny(Task.Delay(Timeout.Infinite, stop));
            log.TryWrite("stopped");
        }
    }

    private sealed class Plug(FenceDeviceContext context, PluginSettings settings) : PowerFenceDevice(context)
    {
        public int Outlet { get; } = settings.GetInt32("outlet", 1, 8);

        protected override Task<PowerState> ReadPowerAsync(NodeName node, CancellationToken stop) =>
            Task.FromResult(PowerState.On);

        protected override Task SetPowerAsync(NodeName node, bool on, CancellationToken stop) => Task.CompletedTask;
    }
}
