using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Heartbeats;

namespace AkkaHa.Devices.Tests.Storage;

/// <summary>A real FUSE mount whose server stops answering.</summary>
[Requires("root", "/dev/fuse", "/usr/include/fuse3", "gcc")]
public sealed class HungShareTests : IDisposable
{
    private static readonly TimeSpan Deadline = TimeSpan.FromMilliseconds(300);

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task An_open_heartbeat_file_on_a_hung_share_delays_no_program_and_no_other_probe()
    {
        await using var share = await HangingFolder.StartAsync(_folder, hangsOnClose: true);
        Assert.True((await Probe(share.Path).ProbeAsync(Real.Patience)).Succeeded);
        var (area, cluster) = (new FileHeartbeatArea(Storage(share.Path), Real.Time), Guid.NewGuid());
        await area.CreateAsync(cluster, new byte[HeartbeatFormat.BlockSize]);
        await area.WriteAsync(cluster, HeartbeatFormat.BlockSize, new byte[HeartbeatFormat.BlockSize]);
        share.Hang(true);

        var healthy = Directory.CreateDirectory(_folder["healthy"]).FullName;
        var probe = await Task.Run(() => Probe(healthy).ProbeAsync(Real.Patience)).WaitAsync(Real.Patience);

        Assert.True(probe.Succeeded, probe.Error);
        area.Close();
    }

    [Fact]
    public async Task A_start_that_hangs_on_the_share_itself_delays_no_other()
    {
        await using var share = await HangingFolder.StartAsync(_folder);
        share.Hang(true);
        var hung = Task.Run(
            () => ChildProcess.Start(new("true", []) { Output = ChildStream.AppendTo(share.Path + "/log") }));
        await share.HeldAsync();

        var echo = await Task.Run(() => Real.RunAsync("echo", "started")).WaitAsync(Real.Patience);

        Assert.Equal("started\n", echo.Output);
        share.Hang(false);
        using var child = await hung;
    }

    [Fact]
    public async Task A_share_that_answers_late_is_known_to_be_slow()
    {
        await using var share = await HangingFolder.StartAsync(_folder);
        var tools = new WatchedTools();
        var probe = Probe(share.Path, tools);
        share.Hang(true);
        Assert.Equal(StorageFault.Hang, (await probe.ProbeAsync(Deadline)).Fault);
        // The first probe is killed at its deadline, but exits only with the server's answer.
        share.Hang(false);
        await ((await tools.Last).LeftBehind?.Exited ?? Task.CompletedTask);
        share.Hang(true);
        Task<ProbeResult> ProbeUntilAsync(int run) =>
            Real.EventuallyAsync<ProbeResult>(() => probe.ProbeAsync(Deadline), _ => tools.Runs == run, $"run {run}");
        await ProbeUntilAsync(run: 2);
        var waiting = await probe.ProbeAsync(Deadline);
        Assert.Equal((StorageFault.Hang, false), (waiting.Fault, waiting.FollowsLateAnswer));

        share.Hang(false);
        await tools.Last.WaitAsync(Real.Patience);
        share.Hang(true);

        Assert.True((await ProbeUntilAsync(run: 3)).FollowsLateAnswer);
    }

    [Fact]
    public async Task A_dead_mount_is_an_IO_error_and_a_damaged_probe_directory_is_not()
    {
        await using var share = await HangingFolder.StartAsync(_folder);
        File.WriteAllText(share.Path + "/.akkaha", "");
        Assert.Equal(StorageFault.Refused, (await Probe(share.Path).ProbeAsync(Real.Patience)).Fault);

        await share.KillServerAsync();

        Assert.Equal(StorageFault.IoError, (await Probe(share.Path).ProbeAsync(Real.Patience)).Fault);
    }

    private static StorageDefinition Storage(string path) => new("share", StorageType.Dir, path, IsShared: true);

    private static StorageProbe Probe(string path, IToolRunner? tools = null) =>
        new(Storage(path), Real.Pve1, Real.Tools, Real.Time)
        {
            Access = new(path, tools ?? Real.Tools, Real.Time) { Command = Program.Command(PathProbe.CommandName) },
        };

    private sealed class WatchedTools : IToolRunner
    {
        public int Runs { get; private set; }

        public Task<ToolResult> Last { get; private set; } = null!;

        public Task<ToolResult> RunAsync(ToolCommand command, CancellationToken cancellationToken = default)
        {
            Runs++;
            return Last = Real.Tools.RunAsync(command, cancellationToken);
        }
    }
}
