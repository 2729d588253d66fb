using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Operator;
using AkkaHa.TestSupport;

namespace AkkaHa.Cli.Tests.Commands.Host;

public sealed class LocalDaemonTests : IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly string _config;

    public LocalDaemonTests() => _config = _scratch.File("node.conf", $$"""
        akkaha {
          node = pve1, data-directory = "{{Data}}", api.socket = "{{Socket}}"
          nodes.pve1.address = "127.0.0.1:{{Ports.Free()}}"
          hypervisor { type = embedded, run-directory = "{{_scratch.Folder}}/run" }
        }
        """);

    private string Data => Path.Combine(_scratch.Folder, "data");

    private string Socket => Path.Combine(_scratch.Folder, "api.sock");

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("inactive", "dead", 0, "is stopped")]
    [InlineData("activating", "start", 0, "is starting")]
    [InlineData("activating", "auto-restart", 0, "has failed, and")]
    [InlineData("activating", "start", 7, "has failed, and")]
    [InlineData("failed", "failed", 0, "has failed.")]
    [InlineData("deactivating", "stop-sigterm", 0, "is stopping")]
    public void The_state_of_the_unit_is_named(string active, string sub, int restarts, string state) =>
        Assert.StartsWith(
            $"The daemon of this host {state}",
            LocalDaemon.OfUnit($"NRestarts={restarts}\nActiveState={active}\nSubState={sub}\n"),
            StringComparison.Ordinal);

    [Fact]
    public async Task Without_a_unit_the_lock_tells_a_starting_daemon_from_a_stopped_one()
    {
        Task<Akkaha.Result> Status() => Akkaha.Run(_scratch.Folder, "status", "--config", _config);

        using (DaemonLock.Take(Data))
            Assert.Contains("is starting", (await Status()).Error, StringComparison.Ordinal);
        Assert.Contains("is stopped", (await Status()).Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "System")]
    public async Task The_daemon_is_ready_once_its_socket_answers_or_it_finds_itself_removed(bool isRemoved)
    {
        if (isRemoved)
            await File.WriteAllTextAsync(Path.Combine(Directory.CreateDirectory(Data).FullName, "removed"), "");
        var path = Path.Combine(_scratch.Folder, "notify");
        using var systemd = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint(path));
        using var daemon = Process.Start(new ProcessStartInfo(Akkaha.Program, ["node", "run", "--config", _config])
        {
            Environment = { ["NOTIFY_SOCKET"] = path },
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        try
        {
            var (notice, log) = (new byte[64], daemon.StandardError.ReadToEndAsync());
            var received = systemd.ReceiveAsync(notice);
            if (await Task.WhenAny(received, log).WaitAsync(TimeSpan.FromMinutes(2)) == log)
                Assert.Fail(await log);

            Assert.Equal("READY=1", Encoding.ASCII.GetString(notice, 0, await received));
            Assert.Equal(isRemoved, LocalSocket.Refusal(Socket) is not null);
        }
        finally
        {
            daemon.Kill();
            await daemon.WaitForExitAsync();
        }
    }
}
