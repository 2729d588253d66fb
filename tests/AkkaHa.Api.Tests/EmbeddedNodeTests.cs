using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Sockets;
using AkkaHa.Client;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node;
using AkkaHa.TestSupport;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AkkaHa.Api.Tests;

/// <summary>A real node embedded in another program, and its API.</summary>
[Collection(RealTimeCollection.Name)]
public sealed class EmbeddedNodeTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("akkaha-embedded-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    [Trait("Tier", "System")]
    public async Task An_embedded_node_answers_on_its_socket_even_if_its_API_port_is_in_use()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var authority = new CertificateAuthority(Path.Combine(_folder, "ca"), TimeProvider.System);
        authority.Create("test", TimeSpan.FromDays(1));
        authority.Issue("pve1", ["127.0.0.1"], Path.Combine(_folder, "pve1.p12"), null, TimeSpan.FromDays(1));
        var file = Path.Combine(_folder, "node.conf");
        await File.WriteAllTextAsync(file, $$"""
            akkaha {
              node = pve1
              data-directory = "{{_folder}}/data"
              nodes { pve1 { address = "127.0.0.1:{{Ports.Free()}}" } }
              hypervisor { type = exec, run-directory = "{{_folder}}/run", exec.command = ["/bin/false"] }
              host { boot-id-file = "{{_folder}}/boot-id", machine-id-file = "{{_folder}}/machine-id" }
              tls { certificate = "{{_folder}}/pve1.p12", authority = "{{authority.CertificateFile}}" }
              api { socket = "{{_folder}}/api.sock", listen = "{{other.LocalEndpoint}}" }
              log-level = INFO
            }
            """);
        await File.WriteAllTextAsync(Path.Combine(_folder, "boot-id"), "2f1a5c0e-0000-4000-8000-000000000001\n");
        await File.WriteAllTextAsync(Path.Combine(_folder, "machine-id"), "0123456789abcdef0123456789abcdef\n");

        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddAkkaHa(file).AddHostedService<ApiService>();
        var log = new RecordedLog();
        builder.Logging.AddProvider(log);
        using var metrics = new MeterListener();
        var votes = 0L;
        metrics.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument is { Meter.Name: "AkkaHa", Name: "akkaha_votes" })
                listener.EnableMeasurementEvents(instrument);
        };
        metrics.SetMeasurementEventCallback<long>((_, value, _, _) => votes = value);
        metrics.Start();
        using var host = builder.Build();
        await host.StartAsync();
        using var node = AkkaHaClient.Local(Path.Combine(_folder, "api.sock"));
        var status = await Eventually(host, node, s => s is { Quorate: true, Stale: false });
        Assert.Equal(("pve1", "pve1", 1), (status.AnsweredBy, status.CrmNode, status.ExpectedVotes));
        await node.SetMaintenanceAsync("pve1", enabled: true);
        // The reply may arrive before its event is recorded.
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        await foreach (var told in node.FollowEventsAsync(since: 0, patience.Token))
        {
            if (told.Kind != "operator-command")
                continue;
            Assert.Equal($"{Environment.UserName}@{Environment.MachineName}", told.By);
            break;
        }

        await Eventually(host, node, _ =>
        {
            metrics.RecordObservableInstruments();
            return votes == 1;
        });
        await host.StopAsync();
        Assert.Contains(
            log.Lines, line => line.Contains("Information pve1 is the active CRM", StringComparison.Ordinal));
        Assert.Contains(log.Lines, line => line.Contains("Error pve1 cannot serve its API", StringComparison.Ordinal));
        Assert.False(File.Exists(Path.Combine(_folder, "api.sock")));
    }

    /// <summary>Polls until the reply matches. A starting node has no socket yet, and is busy at first.</summary>
    private static async Task<ClusterStatus> Eventually(IHost host, AkkaHaClient node, Func<ClusterStatus, bool> wanted)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(90));
        while (true)
        {
            // Rethrows the failure of a service.
            foreach (var ended in host.Services.GetServices<IHostedService>().OfType<BackgroundService>().Where(service => service.ExecuteTask!.IsCompleted))
                await ended.ExecuteTask!;
            string answer;
            try
            {
                var status = await node.GetStatusAsync(patience.Token);
                if (wanted(status))
                    return status;
                answer = string.Join(" ", status.Problems);
            }
            catch (Exception e) when (e is HttpRequestException or AkkaHaException)
            {
                answer = e.Message;
            }

            await Task.Delay(100, patience.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            Assert.False(patience.IsCancellationRequested, $"The node's last answer: {answer}");
        }
    }

    private sealed class RecordedLog : ILoggerProvider, ILogger
    {
        public ConcurrentQueue<string> Lines { get; } = [];

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<T>(T state)
            where T : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<T>(LogLevel level, EventId id, T state, Exception? error, Func<T, Exception?, string> format) =>
            Lines.Enqueue($"{level} {format(state, error)}");

        public void Dispose()
        {
        }
    }
}
