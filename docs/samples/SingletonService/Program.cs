// A service that runs on exactly one of three nodes. Usage: SingletonService a|b|c DIRECTORY
using System.Net;
using System.Text.Json;
using AkkaHa.Client;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.Services;
using AkkaHa.Node;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

if (args is not [("a" or "b" or "c") and var node, var directory])
{
    Console.Error.WriteLine("usage: SingletonService a|b|c DIRECTORY");
    return 2;
}

directory = Path.GetFullPath(directory);
var machines = new LocalMachines(directory);
machines.Boot(node);

var builder = Host.CreateApplicationBuilder();
builder.Services.AddSingleton(machines).AddHostedService<Observer>();
builder.Services.AddSingleton(new Counter($"{directory}/counter.db"));
builder.Services.AddAkkaHa(ha => ha
    .AddDriver<Ticker>("ticker")
    .AddFenceDevice<ProcessFence>("process")
    .AddHocon($$"""
        home = {{JsonSerializer.Serialize(Path.Combine(directory, node))}}
        akkaha {
          node = {{node}}
          nodes { a.address = "127.98.8.1:4400", b.address = "127.98.8.2:4400", c.address = "127.98.8.3:4400" }
          data-directory = ${home}/data
          host { boot-id-file = ${home}/boot-id, machine-id-file = ${home}/machine-id }
          hypervisor { type = ticker, run-directory = ${home}/run, drivers.ticker.interval = 1s }
          fencing { devices.kill.type = process, nodes { a = [[kill]], b = [[kill]], c = [[kill]] } }
          log-level = ERROR
        }
        """));
await builder.Build().RunAsync();
return 0;

/// <summary>The service. Another node starts it only after this method has returned or this node is fenced.</summary>
internal sealed class Ticker(DriverContext context, PluginSettings settings, Counter counter) : ServiceDriver(context)
{
    private readonly TimeSpan _interval = settings.GetDuration("interval");

    protected override async Task RunAsync(ServiceInstance instance, CancellationToken stop)
    {
        while (true)
        {
            counter.Increment(instance.Token);
            Console.WriteLine($"{instance.Configuration} from {instance.Node} with token {instance.Token}");
            await Task.Delay(_interval, stop);
        }
    }
}

/// <summary>Adds the service to the cluster and prints its failovers.</summary>
internal sealed class Observer(IAkkaHaClient cluster) : BackgroundService
{
    private const string Id = "ct:1";

    protected override async Task ExecuteAsync(CancellationToken stop)
    {
        var events = cluster.WatchAsync(stop: stop);
        while (!await TryAddAsync(stop))
            await Task.Delay(500, stop);

        await foreach (var happened in events)
        {
            var line = happened switch
            {
                ClusterEvent.NodeLost lost => $"lost: {lost.Node}",
                ClusterEvent.NodeFenced fenced => $"fenced: {fenced.Node}",
                ClusterEvent.ResourceStarted { Id: Id } => $"started: {happened.Details.Text}",
                _ => null,
            };
            if (line is not null)
                Console.WriteLine($"{happened.Details.At:HH:mm:ss.f} {line}");
        }
    }

    private async Task<bool> TryAddAsync(CancellationToken stop)
    {
        try
        {
            if ((await cluster.GetStatusAsync(stop)).Resources.All(resource => resource.Id != Id))
            {
                var guest = new Guest { Name = "ticker", MemoryMib = 16 };
                await cluster.AddResourceAsync(
                    new NewResource { Id = Id, Guest = guest, Driver = "ticker", DriverConfiguration = "tick" }, stop);
            }

            return true;
        }
        catch (AkkaHaException e) when (e.Status is HttpStatusCode.Conflict or HttpStatusCode.GatewayTimeout)
        {
            // The cluster has not formed yet.
            return false;
        }
    }
}
