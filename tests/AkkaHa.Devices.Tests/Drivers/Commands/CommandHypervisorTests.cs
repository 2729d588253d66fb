using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Commands;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Tests.Drivers.Commands;

/// <summary>Guests run by a custom script.</summary>
public sealed partial class CommandHypervisorTests : IAsyncLifetime
{
    // A guest is a sleep with a pidfile. Marker files change the script: 'slow' delays the start; 'served' delegates it
    // to a process in another session; 'launcher' runs that file's commands; 'orphan' does so after leaving a launcher
    // without environment, session or parent; 'shared' launches one server for all guests; 'hanging' makes one stop
    // hang; 'stubborn' makes the stop fail; 'stuck' makes the kill hang; 'mute' makes the status hang; 'wrong' makes
    // the status say no once.
    private const string Script = """
        #!/bin/sh
        here=$(dirname "$0"); pid="$here/$2.pid"
        alive() { [ -f "$pid" ] && kill -0 "$(cat "$pid")" 2>/dev/null; }
        case "$1" in
          start)
            [ -f "$here/slow" ] && sleep 30
            [ -f "$here/served" ] && { setsid sh -c 'echo $$ >"$0.server"; sleep 30; exec sleep 1000' "$here/$2" & sleep 40; }
            [ -f "$here/orphan" ] && { env -i setsid --fork /bin/sh -c 'echo $$ >"$0.server"; exec /bin/sleep 1000' "$here/$2" >/dev/null 2>&1; until [ -s "$here/$2.server" ]; do sleep 0.02; done; . "$here/orphan"; }
            rm "$here/shared" 2>/dev/null && { setsid sleep 100 </dev/null >/dev/null 2>&1 & echo $! >"$here/server.pid"; }
            [ -f "$here/launcher" ] && . "$here/launcher"
            [ -f "$here/broken" ] && { echo "no room for $2 ($AKKAHA_MEMORY_MIB MiB)" >&2; exit 1; }
            setsid sleep 1000 </dev/null >/dev/null 2>&1 & echo $! >"$pid" ;;
          stop) alive && touch "$here/was-shut-down"
            rm "$here/hanging" 2>/dev/null && { echo $$ >"$here/stop.pid.new"; mv "$here/stop.pid.new" "$here/stop.pid"; sleep 100; }
            [ -f "$here/stubborn" ] && exit 1; kill "$(cat "$pid")"; while alive; do sleep 0.02; done ;;
          kill) [ -f "$here/stuck" ] && sleep 30; rm "$here/slow-kill" 2>/dev/null && sleep 30; kill -9 "$(cat "$pid")" 2>/dev/null; while alive; do sleep 0.02; done; exit 0 ;;
          status) [ -f "$here/mute" ] && exit 1; rm "$here/wrong" 2>/dev/null && exit 3; alive || exit 3 ;;
        esac
        """;

    private static readonly ResourceId Id = ResourceId.Vm(101);
    private static readonly VmDefinition Definition = new(Id, Guid.Parse("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e0101"), [new VmDisk("/nowhere/d.raw")]);

    private readonly TempFolder _folder = new();
    private readonly System.Threading.Channels.Channel<GuestExit> _exits = System.Threading.Channels.Channel.CreateUnbounded<GuestExit>();
    private CommandHypervisor _hypervisor = null!;

    public Task InitializeAsync()
    {
        _folder.Write("guest", Script, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        _hypervisor = Make(new ExecCommands([_folder["guest"]]));
        _hypervisor.Watch(e => _exits.Writer.TryWrite(e));
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        foreach (var trouble in new[] { "slow", "broken", "stubborn", "mute" })
            File.Delete(_folder[trouble]);
        await _hypervisor.KillAsync(Id);
        await _hypervisor.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_guest_is_started_reported_and_stopped()
    {
        var started = await StartAsync();
        Assert.True(started.Verdict == StartVerdict.Started, started.Detail);
        var guest = Assert.Single(await _hypervisor.ListAsync());
        Assert.Equal(("vm-101", Definition.Uuid, RunState.Running, Real.Token(5)), (guest.Name, guest.Uuid, guest.State, guest.Token!.Value));
        Assert.Equal(StartVerdict.AlreadyRunning, (await _hypervisor.SpawnPausedAsync(Definition, Real.Token(6))).Verdict);

        Assert.Equal(StopVerdict.Stopped, (await _hypervisor.StopAsync(Id, Real.Patience)).Verdict);
        Assert.Equal(GuestExitReason.Stopped, (await NextExit()).Reason);
        Assert.Empty(await _hypervisor.ListAsync());
        Assert.Equal(StopVerdict.NotRunning, (await _hypervisor.StopAsync(Id, Real.Patience)).Verdict);
    }

    [Fact]
    public async Task A_listing_does_not_ask_about_a_guest_that_was_just_seen_running()
    {
        await _hypervisor.DisposeAsync();
        var settings = new CommandSettings(_folder["run"]) { MonitorInterval = TimeSpan.FromHours(1) };
        _hypervisor = new(new ExecCommands([_folder["guest"]]), settings, Real.Tools, new StillClock());
        await StartAsync();
        _folder.Write("mute", "");

        Assert.Equal(RunState.Running, Assert.Single(await _hypervisor.ListAsync()).State);
    }

    [Fact]
    public async Task One_wrong_status_does_not_end_a_guest()
    {
        await StartAsync();
        _folder.Write("wrong", "");
        await Real.EventuallyAsync(() => File.Exists(_folder["wrong"]), there => !there, "the wrong answer");
        _folder.Write("wrong", "");

        Assert.NotEmpty(await _hypervisor.ListAsync());
        await Real.EventuallyAsync(async () => (await _hypervisor.ListAsync()).Single().State, state => state == RunState.Running, "the right answer");
        Assert.False(_exits.Reader.TryRead(out _));
    }

    [Fact]
    public async Task A_guest_that_exits_by_itself_is_reported()
    {
        await StartAsync();
        await Real.RunAsync("kill", "-9", File.ReadAllText(_folder["vm-101.pid"]).Trim());

        Assert.Equal(GuestExitReason.Crashed, (await NextExit()).Reason);
        Assert.Empty(await _hypervisor.ListAsync());
    }

    [Fact]
    public async Task A_failed_start_reports_the_command_output_and_leaves_nothing()
    {
        _folder.Write("broken", "");
        var started = await StartAsync();

        Assert.Equal(StartVerdict.Failed, started.Verdict);
        Assert.Null(started.Guest);
        Assert.Contains("no room for vm-101 (512 MiB)", started.Detail, StringComparison.Ordinal);
        Assert.Empty(await _hypervisor.ListAsync());
    }

    [Theory]
    [InlineData("hanging", 2, "did not shut down within 2 s")]
    [InlineData("stubborn", 10, "was killed because its stop command failed")]
    public async Task A_guest_that_does_not_stop_is_killed(string trouble, int timeoutSeconds, string told)
    {
        await StartAsync();
        _folder.Write(trouble, "");

        var stopped = await _hypervisor.StopAsync(Id, TimeSpan.FromSeconds(timeoutSeconds));

        Assert.Equal(StopVerdict.Killed, stopped.Verdict);
        Assert.Contains(told, stopped.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_guest_whose_kill_hangs_is_killed_directly()
    {
        await StartAsync();
        _folder.Write("stuck", "");
        // Long enough for the dead guest to be reaped, which its command waits for.
        await using var hasty = new CommandHypervisor(
            new ExecCommands([_folder["guest"]]),
            new CommandSettings(_folder["run"]) { ForceKillAfter = TimeSpan.FromMilliseconds(200), KillTimeout = TimeSpan.FromSeconds(5) }, Real.Tools, Real.Time);

        Assert.Equal(StopVerdict.Killed, (await hasty.KillAsync(Id)).Verdict);
        File.Delete(_folder["stuck"]);
    }

    [Fact]
    public async Task A_guest_with_an_unknown_status_counts_as_running()
    {
        await StartAsync();
        _folder.Write("mute", "");

        await Real.EventuallyAsync(
            () => _hypervisor.ListAsync(), guests => guests is [{ State: RunState.Unknown }], "the next poll");
        Assert.Equal(StopVerdict.Failed, (await _hypervisor.KillAsync(Id)).Verdict);
        Assert.NotNull((await _hypervisor.SpawnPausedAsync(Definition, Real.Token(9))).Guest);
        File.Delete(_folder["mute"]);
        Assert.DoesNotContain(await _hypervisor.ListAsync(), g => g.State == RunState.Running);
    }

    [Fact]
    public async Task An_unknown_status_does_not_bind_a_guest_that_never_started_here()
    {
        _folder.Write("mute", "");

        var spawned = await _hypervisor.SpawnPausedAsync(Definition, Real.Token(5));

        Assert.Equal((StartVerdict.Unreachable, null), (spawned.Verdict, spawned.Guest));
        File.Delete(_folder["mute"]);
        Assert.Equal(StartVerdict.Started, (await _hypervisor.SpawnPausedAsync(Definition, Real.Token(5))).Verdict);
    }

    [Fact]
    public async Task A_guest_is_reported_as_long_as_its_status_is_unknown()
    {
        await StartAsync();
        _folder.Write("mute", "");

        var doubts = await Real.EventuallyAsync(() => _hypervisor.Warnings(Real.Pve1).ToList(), told => told.Count > 0, "the doubt");

        Assert.StartsWith(
            "pve1 cannot determine whether vm:101 is running", Assert.Single(doubts), StringComparison.Ordinal);
        File.Delete(_folder["mute"]);
        await Real.EventuallyAsync(() => _hypervisor.Warnings(Real.Pve1).Any(), isTold => !isTold, "its end");
    }

    [Fact]
    public async Task A_closing_gate_cancels_a_slow_start()
    {
        _folder.Write("slow", "");
        await using var host = new VmHost(_hypervisor, Real.Time);
        host.OpenGate(TimeSpan.MaxValue);
        var starting = host.StartAsync(Definition, Real.Token(5));
        await Real.EventuallyAsync(() => File.Exists(_folder["run/vm-101.guest.json"]), there => there, "the record");

        var closed = await host.CloseGateAsync("lease ended", Real.Patience);

        Assert.True(closed.AllDead, closed.Detail);
        Assert.False((await starting).Runs);
    }

    private static string Arguments(int processId)
    {
        try
        {
            return File.ReadAllText($"/proc/{processId}/cmdline");
        }
        catch (IOException)
        {
            return "";
        }
    }

    private CommandHypervisor Make(GuestCommands commands) => new(
        commands,
        new CommandSettings(_folder["run"])
        {
            SecondDirectory = _folder["boot"],
            MonitorInterval = TimeSpan.FromMilliseconds(100),
            KillTimeout = Real.Patience,
        },
        Real.Tools,
        Real.Time);

    private async Task<StartOutcome> StartAsync()
    {
        var spawned = await _hypervisor.SpawnPausedAsync(Definition, Real.Token(5));
        Assert.True(spawned.Verdict == StartVerdict.Started, spawned.Detail);
        return await _hypervisor.ContinueAsync(Id);
    }

    private Task<GuestExit> NextExit() => _exits.Reader.ReadAsync().AsTask().WaitAsync(Real.Patience);

    private sealed class StillClock : TimeProvider
    {
        public override long GetTimestamp() => 0;
    }
}
