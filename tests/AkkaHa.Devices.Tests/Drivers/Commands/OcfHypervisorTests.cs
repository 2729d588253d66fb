using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Commands;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Records;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Tests.Drivers.Commands;

/// <summary>Guests run by OCF agents: a real one, and a script that fails on request.</summary>
[Requires("/usr/lib/ocf")]
public sealed class OcfHypervisorTests : IDisposable
{
    private static readonly ResourceId Id = ResourceId.Vm(101);
    private static readonly VmDefinition Definition = new(Id, Guid.Parse("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e0101"), [new VmDisk("/nowhere/d.raw")]);

    private readonly TempFolder _folder = new();
    private readonly System.Threading.Channels.Channel<GuestExit> _exits = System.Threading.Channels.Channel.CreateUnbounded<GuestExit>();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task An_OCF_agent_runs_guests()
    {
        var parameters = new Dictionary<string, string>
        {
            ["binfile"] = "/bin/sleep",
            ["cmdline_options"] = "1001",
            ["pidfile"] = _folder["{name}.ocf.pid"],
        };
        await using var hypervisor = Make(new OcfCommands("/usr/lib/ocf/resource.d/heartbeat/anything", parameters));
        hypervisor.Watch(e => _exits.Writer.TryWrite(e));
        var spawned = await hypervisor.SpawnPausedAsync(Definition, Real.Token(5));
        Assert.True(spawned.Verdict == StartVerdict.Started, spawned.Detail);
        var started = await hypervisor.ContinueAsync(Id);
        Assert.True(started.Runs, started.Detail);
        Assert.Equal(RunState.Running, Assert.Single(await hypervisor.ListAsync()).State);
        await Real.RunAsync("kill", "-9", File.ReadAllText(_folder["vm-101.ocf.pid"]).Trim());
        Assert.Equal(GuestExitReason.Crashed, (await NextExit()).Reason);
        Assert.True((await hypervisor.SpawnPausedAsync(Definition, Real.Token(6))).Runs);
        Assert.True((await hypervisor.ContinueAsync(Id)).Runs);
        Assert.Equal(StopVerdict.Stopped, (await hypervisor.StopAsync(Id, Real.Patience)).Verdict);
        Assert.Empty(await hypervisor.ListAsync());
    }

    [Fact]
    public async Task A_failed_OCF_guest_is_stopped_reported_and_can_be_restarted()
    {
        // As in heartbeat/anything, a pidfile without its process is a failure until a stop removes it.
        await using var hypervisor = Make(new OcfCommands(Agent(), new Dictionary<string, string>()));
        hypervisor.Watch(e => _exits.Writer.TryWrite(e));
        await hypervisor.SpawnPausedAsync(Definition, Real.Token(5));
        Assert.True((await hypervisor.ContinueAsync(Id)).Runs);
        await Real.RunAsync("kill", "-9", File.ReadAllText(_folder["vm-101.pid"]).Trim());

        Assert.Equal(GuestExitReason.Crashed, (await NextExit()).Reason);
        Assert.Empty(await hypervisor.ListAsync());
        Assert.Equal(StartVerdict.Started, (await hypervisor.SpawnPausedAsync(Definition, Real.Token(6))).Verdict);
        Assert.True((await hypervisor.ContinueAsync(Id)).Runs);
        Assert.Equal(StopVerdict.Stopped, (await hypervisor.StopAsync(Id, Real.Patience)).Verdict);
    }

    [Fact]
    public async Task A_failed_ignored_guest_is_stopped_only_once_HA_manages_it_again()
    {
        await using var hypervisor = Make(new OcfCommands(Agent(), new Dictionary<string, string>()));
        hypervisor.Watch(e => _exits.Writer.TryWrite(e));
        await hypervisor.SpawnPausedAsync(Definition, Real.Token(5));
        Assert.True((await hypervisor.ContinueAsync(Id)).Runs);
        hypervisor.LeaveAlone(id => id == Id);

        await File.WriteAllTextAsync(_folder["sick"], "");
        await Real.EventuallyAsync(() => File.ReadAllLines(_folder["sick"]).Length, failures => failures > 4, "several failed monitors");
        Assert.True(File.Exists(_folder["vm-101.pid"]));

        hypervisor.LeaveAlone(_ => false);
        Assert.Contains(
            "was stopped because its status command reported a failure",
            (await NextExit()).Detail,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_guest_that_its_agent_reports_as_gone_but_cannot_stop_counts_as_running()
    {
        await using var hypervisor = Make(new OcfCommands(Agent(), new Dictionary<string, string>()));
        hypervisor.Watch(e => _exits.Writer.TryWrite(e));
        await hypervisor.SpawnPausedAsync(Definition, Real.Token(5));
        await hypervisor.ContinueAsync(Id);
        _folder.Write("stubborn", "");
        _folder.Write("liar", "");

        await Real.EventuallyAsync(async () => (await hypervisor.ListAsync()).Single().State, state => state == RunState.Stopped, "a guest that cannot be ended");
        Assert.False((await hypervisor.KillAsync(Id)).IsGone);
        Assert.False(_exits.Reader.TryRead(out _));

        File.Delete(_folder["stubborn"]);
        File.Delete(_folder["liar"]);
        Assert.True((await hypervisor.KillAsync(Id)).IsGone);
    }

    [Fact]
    public async Task A_failed_manually_started_guest_is_stopped_before_the_node_reports_it_absent()
    {
        await using var hypervisor = Make(new OcfCommands(Agent(), new Dictionary<string, string>()));
        var guest = await StartSickByHandAsync();

        hypervisor.LeaveAlone(id => id == Id);
        await Assert.ThrowsAsync<IOException>(() => hypervisor.SearchAsync(Definition, isPlaced: false));
        hypervisor.LeaveAlone(_ => false);
        _folder.Write("stubborn", "");
        await Assert.ThrowsAsync<IOException>(() => hypervisor.SearchAsync(Definition, isPlaced: false));
        Assert.False(guest.HasExited);

        File.Delete(_folder["stubborn"]);
        Assert.Null(await hypervisor.SearchAsync(Definition, isPlaced: false));
        await guest.Exited.WaitAsync(Real.Patience);
    }

    [Fact]
    public async Task No_guest_is_started_beside_a_copy_that_has_failed()
    {
        await using var hypervisor = Make(new OcfCommands(Agent(), new Dictionary<string, string>()));
        var guest = await StartSickByHandAsync();

        _folder.Write("stubborn", "");
        Assert.Equal(StartVerdict.Failed, (await hypervisor.SpawnPausedAsync(Definition, Real.Token(5))).Verdict);
        File.Delete(_folder["stubborn"]);
        Assert.Equal(StartVerdict.Started, (await hypervisor.SpawnPausedAsync(Definition, Real.Token(6))).Verdict);
        await guest.Exited.WaitAsync(Real.Patience);
    }

    [Theory]
    [InlineData(0, GuestStatus.Running)]
    [InlineData(1, GuestStatus.Failed)]
    [InlineData(5, GuestStatus.Unknown)]
    [InlineData(7, GuestStatus.NotRunning)]
    [InlineData(8, GuestStatus.Running)]
    [InlineData(9, GuestStatus.Failed)]
    [InlineData(190, GuestStatus.Running)]
    internal void Every_exit_code_of_an_OCF_monitor_is_interpreted(int code, GuestStatus status) =>
        Assert.Equal(status, new OcfCommands("/agent", new Dictionary<string, string>()).StatusOf(new ToolResult(new ProcessExit(code, null), false, "", "", TimeSpan.Zero)));

    [Fact]
    public void A_running_guest_gets_a_monitor_call_and_not_a_probe()
    {
        var commands = new OcfCommands("/agent", new Dictionary<string, string>()) { MonitorInterval = TimeSpan.FromSeconds(3) };
        string? Interval(GuestRecord record) => commands.Call(GuestAction.Status, record, Real.Patience).Environment["OCF_RESKEY_CRM_meta_interval"];

        Assert.Equal("0", Interval(new GuestRecord(Definition, Real.Token(5))));
        Assert.Equal("3000", Interval(new GuestRecord(Definition, Real.Token(5)) { HasStarted = true }));
    }

    [Fact]
    public async Task An_OCF_agent_is_asked_which_parameters_it_knows()
    {
        const string Agent = "/usr/lib/ocf/resource.d/heartbeat/anything";

        Assert.Empty(await OcfAgentCheck.ProblemsAsync(Agent, ["binfile", "pidfile"], Real.Tools));
        var problems = await OcfAgentCheck.ProblemsAsync(Agent, ["binfle"], Real.Tools);
        Assert.Equal(2, problems.Count);
        Assert.Contains("has no parameter 'binfle'; it supports binfile", problems[0], StringComparison.Ordinal);
        Assert.Contains("requires the parameter 'binfile'", problems[1], StringComparison.Ordinal);
        Assert.Contains(
            "Cannot read the metadata",
            Assert.Single(await OcfAgentCheck.ProblemsAsync("/nowhere/agent", [], Real.Tools)),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_agent_that_is_not_installed_runs_no_guest_unless_it_has_answered_before(bool isRemoved)
    {
        void Uninstall()
        {
            _folder.Script("agent", "exit 5");
            if (isRemoved)
                File.Delete(_folder["agent"]);
        }

        await using var hypervisor = Make(new OcfCommands(_folder["agent"], new Dictionary<string, string>()));
        Uninstall();
        Assert.Null(await hypervisor.SearchAsync(Definition, isPlaced: false));
        Agent();
        Assert.Null(await hypervisor.SearchAsync(Definition, isPlaced: false));

        Uninstall();

        await Assert.ThrowsAsync<IOException>(() => hypervisor.SearchAsync(Definition, isPlaced: false));
    }

    private string Agent()
    {
        _folder.Write("agent", """
            #!/bin/sh
            here=$(dirname "$0"); pid="$here/$OCF_RESOURCE_INSTANCE.pid"
            case "$1" in
              start) setsid sleep 1000 </dev/null >/dev/null 2>&1 & echo $! >"$pid" ;;
              stop) [ -f "$here/stubborn" ] && exit 1; [ -f "$pid" ] && kill -9 "$(cat "$pid")" 2>/dev/null; rm -f "$pid" ;;
              monitor) [ -f "$here/liar" ] && exit 7; [ -f "$pid" ] || exit 7; [ -f "$here/sick" ] && { echo >>"$here/sick"; exit 1; }; kill -0 "$(cat "$pid")" 2>/dev/null || exit 1 ;;
            esac
            """, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        return _folder["agent"];
    }

    private async Task<WatchedProcess> StartSickByHandAsync()
    {
        await Real.RunAsync("env", "OCF_RESOURCE_INSTANCE=vm-101", _folder["agent"], "start");
        _folder.Write("sick", "");
        return WatchedProcess.Open(int.Parse(File.ReadAllText(_folder["vm-101.pid"]), System.Globalization.CultureInfo.InvariantCulture))!;
    }

    private CommandHypervisor Make(GuestCommands commands) => new(
        commands, new CommandSettings(_folder["run"]) { SecondDirectory = _folder["boot"], MonitorInterval = TimeSpan.FromMilliseconds(100), KillTimeout = Real.Patience }, Real.Tools, Real.Time);

    private Task<GuestExit> NextExit() => _exits.Reader.ReadAsync().AsTask().WaitAsync(Real.Patience);
}
