using System.Diagnostics;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Fencing.Hold;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Tests.Fencing.Watchdog;

namespace AkkaHa.Devices.Tests.Fencing.Hold;

/// <summary>
/// A QEMU on sshfs loses its server. All of them and the feeder share a network namespace, since the feeder seals it.
/// </summary>
[Requires("root", "/dev/fuse", "/usr/include/fuse3", "gcc",
    "qemu-system-x86_64", "sshfs", "nft", "python3", SftpServer)]
public sealed class HungStorageTests : IAsyncLifetime
{
    private const string SftpServer = "/usr/lib/openssh/sftp-server";
    private const int ClusterPort = 4400;

    private static readonly ResourceId Id = ResourceId.Vm(137);
    private static readonly Guid Uuid = Guid.Parse("0d0b5f0e-51d5-4c7c-8f2b-3c7a9a5e0137");

    private readonly List<Process> _processes = [];
    private FuseWatchdog _watchdog = null!;
    private FeederSettings _settings = null!;
    private FeederClient _feeder = null!;
    private Process _qemu = null!;

    private string Network => $"--net=/proc/{_processes[0].Id}/ns/net";

    private uint Counter => CanaryDisk.Read(_watchdog.Folder["export/d.raw"]).State?.Counter ?? 0;

    public async Task InitializeAsync()
    {
        _watchdog = await FuseWatchdog.StartAsync();
        var folder = _watchdog.Folder;
        Array.ForEach(["export", "share", "run"], name => Directory.CreateDirectory(folder[name]));
        CanaryDisk.Create(folder["export/d.raw"]);
        var server = $"""
            import os, socket
            os.system("ip link set lo up")
            listener = socket.create_server(("127.0.0.1", 22))
            open("{folder["listening"]}", "w")
            client = listener.accept()[0].detach()
            os.dup2(client, 0), os.dup2(client, 1), os.execv("{SftpServer}", ["sftp-server"])
            """;
        Start("unshare", "--net", "python3", "-c", server);
        await Real.EventuallyAsync(() => File.Exists(folder["listening"]), exists => exists, "the server");
        Start("nsenter", Network, "sshfs", "-f", "-o", "directport=22",
            $"127.0.0.1:{folder["export"]}", folder["share"]);
        await Real.EventuallyAsync(() => File.Exists(folder["share/d.raw"]), exists => exists, "the mount");
        _qemu = Start(
            "nsenter", Network, "qemu-system-x86_64", "-accel", "tcg", "-m", "16", "-nodefaults", "-display", "none",
            "-uuid", $"{Uuid}", "-pidfile", folder["run/vm-137.pid"],
            "-drive", $"file={folder["share/d.raw"]},format=raw,cache=none,file.locking=off");
        await Real.EventuallyAsync(() => Counter, counter => counter > 2, "the guest's writing");

        var terms = new FreezeTerms(1, true, TimeSpan.FromSeconds(7), []) { HoldLimit = TimeSpan.FromMinutes(15) };
        var session = new Session(new Boot(Real.Pve1, new BootId("b1")), 1);
        var state = new FreezeState(terms).Accept(new FreezePermit(session, Uuid, new(2, 3), terms, 1, [Id]));
        new FreezeFile(folder["run"])
            .Save(new SavedFreeze(state, TimeSpan.FromMinutes(5), []) { ClusterPorts = [ClusterPort] });
        _settings = new FeederSettings(_watchdog.Device, TimeSpan.FromSeconds(11), folder.Path, folder["run"]);
        _feeder = new FeederClient(_settings, ["nsenter", Network, .. Program.Command("watchdog-feeder")], Real.Time);
        await _feeder.EnsureRunningAsync();
    }

    public async Task DisposeAsync()
    {
        await _feeder.UninstallAsync();
        // An sshfs that outlived its server would unmount by itself.
        foreach (var process in Enumerable.Reverse(_processes))
            process.Kill();
        foreach (var process in _processes)
        {
            await process.WaitForExitAsync();
            process.Dispose();
        }

        await Real.RunAsync("umount", "--lazy", _watchdog.Folder["share"]);
        await _watchdog.DisposeAsync();
    }

    [Fact]
    public async Task A_killed_guest_that_cannot_exit_costs_no_reset_and_its_write_waits_for_a_lease()
    {
        await GrantAsync(TimeSpan.FromMinutes(1));
        await _watchdog.FedAsync(times: 2);
        await NftAsync("add table ip cable; add chain ip cable in { type filter hook input priority 0; policy drop; }");
        await Real.EventuallyAsync(HasUnsentWrite, isUnsent => isUnsent, "a pending write");

        await GrantAsync(TimeSpan.Zero);
        await HoldAsync(hold => hold is { Phase: HoldPhase.Holding, Guests.IsEmpty: true });
        _qemu.Kill();
        await Real.EventuallyAsync(() => _feeder.TryStatusAsync(), status => status?.Reason == "held", "the seal");
        var counter = Counter;
        await NftAsync("delete table ip cable");
        await _watchdog.FedAsync(times: 24);

        Assert.Equal((false, false, counter), (_watchdog.HasFired, _qemu.HasExited, Counter));
        Assert.True(await HasUnsentWrite());
        await GrantAsync(TimeSpan.FromMinutes(1));
        await HoldAsync(hold => hold is null);
        Assert.DoesNotContain("akkaha", (await NftAsync("list tables")).Output, StringComparison.Ordinal);
    }

    private Process Start(string program, params string[] arguments)
    {
        _processes.Add(Process.Start(program, arguments));
        return _processes[^1];
    }

    private Task<ToolResult> NftAsync(string command) => Real.RunAsync("nsenter", Network, "nft", command);

    private async Task<bool> HasUnsentWrite() =>
        TcpSocket.Read(await File.ReadAllLinesAsync($"/proc/{_processes[0].Id}/net/tcp"))
            .Any(socket => socket is { RemotePort: 22, Unsent: > 0 });

    private async Task GrantAsync(TimeSpan ahead)
    {
        var until = HostClock.BootTime() + ahead;
        Assert.True(await _feeder.SendDeadlineAsync(until.Ticks * TimeSpan.NanosecondsPerTick));
        Assert.True(await _feeder.SendLeaseAsync(until));
    }

    private Task<GuestHold?> HoldAsync(Func<GuestHold?, bool> isAwaited) =>
        Real.EventuallyAsync(new HoldFile(_settings.RunDirectory).Read, isAwaited, "the hold");
}
