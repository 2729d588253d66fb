using AkkaHa.Client;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.Services;
using AkkaHa.Node;
using AkkaHa.Node.Settings;
using AkkaHa.TestSupport;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AkkaHa.Api.Tests.Page;

/// <summary>A cluster of one real node in this process, for the tests of a class. Its guests do nothing.</summary>
public sealed class RealNode : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("akkaha-page-").FullName;
    private IHost _host = null!;
    private int _lastNumber = 99;

    public IAkkaHaClient Cluster => _host.Services.GetRequiredService<IAkkaHaClient>();

    public string Storage => Path.Combine(_directory, "vm");

    public async Task InitializeAsync()
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        Directory.CreateDirectory(Storage);
        await File.WriteAllTextAsync($"{_directory}/boot-id", Guid.NewGuid().ToString());
        await File.WriteAllTextAsync($"{_directory}/machine-id", Guid.NewGuid().ToString("N"));
        await File.WriteAllTextAsync($"{_directory}/node.conf", $$"""
            akkaha {
              node = pve1
              data-directory = "{{_directory}}/data"
              nodes.pve1.address = "127.0.0.1:{{Ports.Free()}}"
              host { boot-id-file = "{{_directory}}/boot-id", machine-id-file = "{{_directory}}/machine-id" }
              hypervisor { type = idle, run-directory = "{{_directory}}/run" }
              storage.vm { type = dir, path = "{{Storage}}", shared = on }
              storage-probe { deadline = 20s, rise = 1, fail-after = 60s }
              log-level = ERROR
            }
            """);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddAkkaHa(ha => ha.AddHoconFile($"{_directory}/node.conf").AddDriver<Idle>("idle"));
        _host = builder.Build();
        var events = Cluster.WatchAsync(stop: timeout.Token);
        await _host.StartAsync(timeout.Token);
        await events.OfType<ClusterEvent.NodeAdmitted>().FirstAsync(timeout.Token);
        // The proxy for commands may find the CRM after the admission.
        while ((await Cluster.GetStatusAsync(timeout.Token)).Stale)
            await Task.Delay(50, timeout.Token);
    }

    public async Task DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    /// <summary>Adds a stopped guest, and returns its id.</summary>
    public async Task<string> Add(Guest guest)
    {
        var id = $"vm:{++_lastNumber}";
        await Cluster.AddResourceAsync(
            new() { Id = id, Guest = guest, Driver = "idle", Requested = RequestedState.Stopped });
        return id;
    }

    public async Task<Guest> Guest(string id) => (await Cluster.GetResourceAsync(id)).Guest;

    /// <summary>Changes a guest as <c>akkaha set</c> does.</summary>
    public async Task Set(string id, Func<Guest, Guest> change)
    {
        var known = await Cluster.GetResourceAsync(id);
        await Cluster.ChangeResourceAsync(id, change(known.Guest), known.Digest);
    }

    internal Task<object> Ask(object message) => _host.Services.GetRequiredService<NodeGateway>()
        .AskAsync(message, TimeSpan.FromMinutes(1), CancellationToken.None);

    internal async Task<ServedApi> Serve()
    {
        var api = await ServedApi.StartWithNetwork();
        (api.Answer, api.Settings) = (Ask, _host.Services.GetRequiredService<NodeSettings>());
        return api;
    }

    private sealed class Idle(DriverContext context) : ServiceDriver(context)
    {
        protected override Task RunAsync(ServiceInstance instance, CancellationToken stop) =>
            Task.WhenAny(Task.Delay(Timeout.Infinite, stop));
    }
}
